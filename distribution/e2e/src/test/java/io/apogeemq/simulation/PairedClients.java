package io.apogeemq.simulation;

import io.apogeemq.common.topic.TopicKind;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.simulation.GroupMember.Verdict;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The producer and the consumer of a {@link Pairing}, while faults strike. The producer repeats each send until it is confirmed.
 * No confirmed message may be lost or skipped, and each kind keeps its own promise: an order, a rank, or a single copy.
 */
final class PairedClients {
    private static final Logger log = LoggerFactory.getLogger(PairedClients.class);
    private static final int ENDLESS_RETRIES = 1000;

    private record Confirmed(List<Numbered> messages, long sentAt, long confirmedAt) {}

    private final Timeline time;
    private final Promises promises;
    private final Pairing pairing;
    private final RoutedClient client;
    private final GroupMember member;
    private final List<Confirmed> confirmed = new ArrayList<>();
    private int inspections;
    private boolean isStopped;
    private boolean isOver;

    PairedClients(Timeline time, Network network, Promises promises, Pairing pairing) {
        this.time = time;
        this.promises = promises;
        this.pairing = pairing;
        this.client =
                new RoutedClient(time, network, new SimulatedProcess(time, network, "127.0.4.11"));
        this.member =
                new GroupMember(
                        client,
                        pairing.consumption(),
                        pairing.group(),
                        pairing.source(),
                        this::master);
    }

    private List<GroupMember.Master> master(String topic) {
        int queues = topic.equals(pairing.topic()) ? Pairing.QUEUES : 1;
        return List.of(
                new GroupMember.Master(BrokerHost.NAME, promises.master().address(), queues));
    }

    /** Call while the cluster is whole. */
    void start() {
        time.check(
                succeeds(pairing.topicCreation())
                        && succeeds(pairing.groupCreation(ENDLESS_RETRIES)),
                () -> pairing + " is refused");
        Set<Numbered> seen = new HashSet<>();
        member.listen(
                it -> seen.add(it) && !isStopped && time.oneIn(15) ? Verdict.FAILED : Verdict.DONE);
        client.repeat(Timeline.SECOND, this::sendBatch);
        client.repeat(
                Timeline.SECOND / 2,
                () -> {
                    member.work();
                    return !isOver;
                });
    }

    private boolean sendBatch() {
        int key = time.random().nextInt(Numbered.KEYS);
        List<Numbered> batch = Numbered.batch(key, confirmed.size());
        long sentAt = time.now();
        long bornMillis = client.millis();
        Supplier<List<RemotingCommand>> sends =
                () -> pairing.sends(batch, key % Pairing.QUEUES, bornMillis);
        for (int i = 0; i < sends.get().size(); i++) {
            while (!isStopped && !succeeds(sends.get().get(i))) {
                time.sleep(Timeline.SECOND / 4);
            }
        }
        if (!isStopped) {
            log.info("acknowledged {} {}", pairing, batch);
            confirmed.add(new Confirmed(batch, sentAt, time.now()));
        }
        return !isStopped;
    }

    private boolean succeeds(RemotingCommand request) {
        return client.call(promises.master().address(), request)
                .filter(RoutedClient::isSuccess)
                .isPresent();
    }

    /** No more is sent, and nothing fails any more. */
    void stop() {
        isStopped = true;
    }

    /** Which promises are not kept, or not yet; empty if all are. Waits. */
    String difference() {
        var inspector =
                new GroupMember(
                        client,
                        Consumption.PULL,
                        "inspector" + inspections++ + pairing,
                        pairing.topic(),
                        this::master);
        inspector.work();
        List<Numbered> stored = inspector.processed;

        Map<String, List<Numbered>> broken = new TreeMap<>();
        broken.put(
                "lost",
                confirmed.stream()
                        .filter(it -> !promises.mayBeLost(it.sentAt, it.confirmedAt))
                        .flatMap(it -> it.messages.stream())
                        .filter(it -> !stored.contains(it))
                        .toList());
        broken.put(
                "skipped", stored.stream().filter(it -> !member.processed.contains(it)).toList());
        if (pairing.is(TopicKind.DEDUPLICATED)) {
            broken.put(
                    "doubled",
                    stored.stream().filter(it -> Collections.frequency(stored, it) > 1).toList());
        }
        if (pairing.consumption().isOrdered() && promises.areDeliveriesFinal()) {
            broken.put("overtaken", Numbered.overtaken(member.processed));
        }
        broken.values().removeIf(List::isEmpty);
        time.check(
                !pairing.isRanked() || !member.hasSeenWrongRank(),
                () -> pairing + ": an urgent message came late");
        isOver = broken.isEmpty();
        return isOver ? "" : pairing + ": " + broken;
    }
}
