package io.apogeemq.simulation;

import io.apogeemq.simulation.Deployment.Topic;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What has become of each confirmed message, and who is to blame. The copies are counted right before and after each
 * fault. So a message that vanishes at any other time was destroyed by a server.
 */
final class Ledger {
    static final String DESTROYED = "a server has destroyed the last copy of ";
    static final String SKIPPED = "a group has skipped ";

    private static final Logger log = LoggerFactory.getLogger(Ledger.class);

    record Message(String name, Topic topic, long queueOffset, long sentAt) {}

    private final Timeline time;
    private final Deployment deployment;
    private final Copies copies;
    private final List<Message> confirmed = new ArrayList<>();
    private final Set<String> lost =
            new HashSet<>(); // by a fault, until a restore brings them back
    private final Set<String> everLost = new HashSet<>();
    private final Set<String> givenUp = new HashSet<>();
    private final Set<String> mayBeSetAside = new HashSet<>();

    Ledger(Deployment deployment, Copies copies) {
        this.time = deployment.time;
        this.deployment = deployment;
        this.copies = copies;
    }

    void confirmed(Message message) {
        confirmed.add(message);
    }

    /** The confirmed messages whose retention has not truly passed. */
    Stream<Message> unexpired() {
        return confirmed.stream().filter(it -> !isOlder(it, deployment.plan.retention(it.topic())));
    }

    /** Two right clocks drift apart by up to 4 %. */
    private boolean isOlder(Message message, Duration age) {
        return time.now() + time.now() / 24 - message.sentAt() >= age.toNanos();
    }

    /** Runs a fault that may destroy copies. It must take no time. */
    void blame(Runnable fault) {
        checkLastCopies();
        Set<String> gone = copies.stored();
        Set<String> setAside = copies.setAside();
        fault.run();
        setAside.removeAll(copies.setAside());
        gone.addAll(setAside);
        gone.removeAll(copies.stored());
        lost.addAll(gone);
        everLost.addAll(gone);
        log.info(
                "the fault took the last copy of {}",
                confirmed.stream().map(Message::name).filter(gone::contains).toList());
    }

    /** A power cut may end a log at its first hole if its broker does not flush first, except on a {@code SYNC_MASTER}. */
    void cutPower(BrokerHost broker, long downNanos) {
        List<String> before = copies.inLog(broker);
        boolean isMaster = deployment.sites.stream().anyMatch(it -> it.master() == broker);
        blame(() -> broker.cutPower(downNanos));
        boolean isSyncMaster =
                deployment.sites.stream()
                        .anyMatch(
                                it ->
                                        it.master() == broker
                                                && it.layout.kind() == Layout.Kind.SYNC_MASTER);
        if (!deployment.plan.flush().flushesFirst(isMaster) && !isSyncMaster) {
            mayBeSetAside.addAll(before);
        }
    }

    /** An asynchronous failover gives up the tail that the new master lacks. */
    void failsOverAsynchronously(BrokerHost from, BrokerHost to) {
        Set<String> tail = new HashSet<>(copies.inLog(from));
        copies.inLog(to).forEach(tail::remove);
        mayBeSetAside.addAll(tail);
    }

    /** An operator accepts the loss of all that this broker's log lacks. */
    void keepOnly(BrokerHost broker) {
        checkLastCopies();
        Set<String> others = new HashSet<>();
        deployment.brokers().forEach(it -> others.addAll(copies.inLog(it)));
        copies.inLog(broker).forEach(others::remove);
        givenUp.addAll(others);
    }

    /** No server destroys the last intact copy of a confirmed message. */
    void checkLastCopies() {
        Set<String> stored = copies.stored();
        Set<String> setAside = copies.setAside();
        lost.removeIf(stored::contains);
        List<String> destroyed =
                unexpired()
                        .filter(it -> !stored.contains(it.name()))
                        .filter(
                                it ->
                                        !setAside.contains(it.name())
                                                || !mayBeSetAside.contains(it.name()))
                        .map(Message::name)
                        .filter(it -> !lost.contains(it) && !givenUp.contains(it))
                        .toList();
        time.check(
                destroyed.isEmpty(),
                () ->
                        DESTROYED
                                + (setAside.containsAll(destroyed)
                                        ? "these, but for truncated/: "
                                        : "")
                                + destroyed);
    }

    /** What every group must get of these stored messages. It may have passed one that had no copy for a while. */
    Stream<Message> owed(Set<String> stored) {
        return unexpired()
                .filter(it -> stored.contains(it.name()) && !everLost.contains(it.name()));
    }

    /** No group skips a message that is stored. Call when all logs agree, and the group is at the end of its queues. */
    void checkReceived(Set<String> received, Set<String> readable) {
        Set<String> stored = new HashSet<>(readable);
        stored.addAll(copies.stored());
        List<String> skipped =
                owed(stored).map(Message::name).filter(it -> !received.contains(it)).toList();
        time.check(
                skipped.isEmpty(),
                () ->
                        SKIPPED
                                + (readable.containsAll(skipped)
                                        ? ""
                                        : "these, and can't read all: ")
                                + skipped);
    }
}
