package io.apogeemq.simulation;

import static io.apogeemq.store.flush.FlushConfig.FlushMode.ASYNC_FLUSH;

import io.apogeemq.common.message.RecordLayout;
import io.apogeemq.namesrv.controller.model.BrokerGroup;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What clients were told, and the check that it holds: at every acknowledgement, delivery and decision
 * of the controller, each broker that could lead next must have all of it on its disk.
 *
 * <p>An unclean election excuses what the disk of its winner lacks. Earlier promises are void if all of
 * those brokers lost pages in power cuts under {@code ASYNC_FLUSH}, or if an asynchronous master was replaced.
 */
final class Promises {
    private static final Logger log = LoggerFactory.getLogger(Promises.class);
    private static final int BODY_POSITION = RecordLayout.headerBytes(8, 8);

    /** A message that was acknowledged or delivered; its body begins with its name. */
    private record Promise(String name, long physicalOffset) {
        boolean isKeptBy(BrokerHost broker) {
            return isInLogOf(broker) || physicalOffset < broker.logStart();
        }

        boolean isOnDiskOf(BrokerHost broker) {
            return physicalOffset < broker.logStart()
                    || broker.hasFlushed(
                            physicalOffset + BODY_POSITION,
                            name.getBytes(StandardCharsets.US_ASCII));
        }

        boolean isInLogOf(BrokerHost broker) {
            return broker.has(
                    physicalOffset + BODY_POSITION, name.getBytes(StandardCharsets.US_ASCII));
        }
    }

    /** What was confirmed between these times may be missing in the log of an unclean master. */
    private record Gap(long from, long to) {}

    private final Timeline time;
    private final Layout layout;
    private final List<BrokerHost> brokers;

    /** Each with a time at which its message was not stored yet. */
    private final Map<Promise, Long> promises = new LinkedHashMap<>();

    private final List<Gap> gaps = new ArrayList<>();
    private List<BrokerHost> keepers = List.of(); // who must have everything
    private BrokerHost master;
    private int epoch;
    private int checkedEpoch;
    private int promotions;
    private boolean hadTotalLoss;
    private boolean trustsControllers = true;
    private long electedUncleanlyAt; // 0: never
    private long voidBefore; // 0: nothing may be lost

    Promises(Timeline time, Layout layout, List<BrokerHost> brokers) {
        this.time = time;
        this.layout = layout;
        this.brokers = brokers;
        this.master = brokers.get(0);
        if (!layout.isElected()) {
            promoted(master);
        }
    }

    /** The in-sync set proves nothing from now on, so only the end shows whether all acknowledged messages are there. */
    void distrustControllers() {
        trustsControllers = false;
        keepers = List.of();
    }

    /** The broker that was made the master last. */
    BrokerHost master() {
        return master;
    }

    /** How often a broker has started or was elected, at least. */
    int terms() {
        return brokers.stream().mapToInt(BrokerHost::starts).sum()
                - brokers.size()
                + Math.max(epoch, promotions);
    }

    List<BrokerHost> keepers() {
        return keepers;
    }

    /** Whether all brokers that had to keep some messages have lost them, without anybody's consent. */
    boolean hadTotalLoss() {
        return hadTotalLoss;
    }

    /** The messages that consumers must get. */
    List<String> names() {
        long logStart = master.logStart();
        return promises.keySet().stream()
                .filter(it -> it.physicalOffset() >= logStart)
                .map(Promise::name)
                .toList();
    }

    /** Whether what was confirmed from this time on may be lost. */
    boolean isVoid(long since) {
        return mayBeLost(since, time.now());
    }

    /** Whether something that was confirmed between these times may be lost. */
    boolean mayBeLost(long from, long to) {
        return from < voidBefore || gaps.stream().anyMatch(it -> from < it.to() && to >= it.from());
    }

    // ---- clients

    void acknowledged(String name, long physicalOffset, long sentAt) {
        Promise promise = new Promise(name, physicalOffset);
        if (sentAt < voidBefore || isGivenUp(promise, sentAt)) {
            return;
        }
        add(promise, sentAt);
        long copies =
                brokers.stream()
                        .filter(it -> it.mayLackMessages() || it.isStale() || promise.isKeptBy(it))
                        .count();
        time.check(copies >= layout.minCopies(), () -> promise + " has too few copies");
        time.check(
                layout.flush() == ASYNC_FLUSH
                        || brokers.stream().anyMatch(it -> it.isStale() || promise.isOnDiskOf(it)),
                () -> promise + " is on no disk");
    }

    void delivered(String name, long physicalOffset, long askedAt) {
        Promise promise = new Promise(name, physicalOffset);
        if (layout.isElected()
                && trustsControllers
                && voidBefore == 0
                && !isGivenUp(promise, askedAt)) {
            add(promise, 0);
        }
    }

    /** The answer of the old master may arrive after an unclean election. */
    private boolean isGivenUp(Promise promise, long askedAt) {
        return askedAt < electedUncleanlyAt && !promise.isKeptBy(master);
    }

    /** A configured master shows messages also while it has no slave. */
    boolean areDeliveriesFinal() {
        return layout.isElected() && trustsControllers && voidBefore == 0 && gaps.isEmpty();
    }

    private void add(Promise promise, long sentAt) {
        if (promises.putIfAbsent(promise, sentAt) == null) {
            check(promise);
        }
    }

    private void check(Promise promise) {
        if (promise.physicalOffset() < master.logStart()) {
            return; // expired
        }
        for (BrokerHost keeper : keepers) {
            time.check(
                    keeper.mayLackMessages() || keeper.isStale() || promise.isKeptBy(keeper),
                    () -> keeper + " of " + keepers + " lacks " + promise);
        }
    }

    // ---- the cluster

    void decided(BrokerGroup group) {
        log.info(
                "decided master={} epoch={} inSync={}",
                group.address(group.master()),
                group.epoch(),
                group.inSync());
        if (!group.hasMaster()) {
            return;
        }
        master = brokerAt(group.address(group.master()));
        if (layout.kind() == Layout.Kind.ELECTED_UNCLEANLY
                && !keepers.isEmpty()
                && !keepers.contains(master)) {
            excuseWhatTheMasterLacks();
        }
        epoch = group.epoch();
        if (trustsControllers) {
            keepers = group.inSync().stream().map(id -> brokerAt(group.address(id))).toList();
        }
        checkAll();
    }

    private void excuseWhatTheMasterLacks() {
        promises.keySet().removeIf(it -> !it.isKeptBy(master));
        log.info("an unclean election leaves {} promises", promises.size());
        electedUncleanlyAt = time.now();
        // Its log has every change that was confirmed before one of its messages was sent.
        // A message below its start proves nothing, since it may be of another history.
        long lastSentAt =
                promises.entrySet().stream()
                        .filter(it -> it.getKey().isInLogOf(master))
                        .mapToLong(Map.Entry::getValue)
                        .max()
                        .orElse(0);
        gaps.add(new Gap(lastSentAt, time.now()));
    }

    private BrokerHost brokerAt(String address) {
        return brokers.stream()
                .filter(it -> it.address().equals(address))
                .findFirst()
                .orElseThrow();
    }

    void promoted(BrokerHost next) {
        master = next;
        promotions++;
        keepers = brokers;
        if (layout.kind() == Layout.Kind.ASYNC_MASTER) {
            keepers = List.of(next);
            makeVoid();
        }
    }

    void checkAll() {
        if (layout.flush() == ASYNC_FLUSH
                && !keepers.isEmpty()
                && keepers.stream().allMatch(BrokerHost::mayLackMessages)) {
            hadTotalLoss = true;
            makeVoid();
        }
        promises.keySet().forEach(this::check);
    }

    /** An epoch must not begin behind what a power cut leaves of the log. */
    void checkEpoch() {
        if (checkedEpoch != epoch) {
            master.startOf(epoch)
                    .ifPresent(
                            start -> {
                                checkedEpoch = epoch;
                                time.check(
                                        master.isFlushedBelow(start),
                                        () ->
                                                "epoch "
                                                        + epoch
                                                        + " begins before the log is flushed");
                            });
        }
    }

    private void makeVoid() {
        log.info("messages may be lost now");
        promises.clear();
        voidBefore = time.now();
    }
}
