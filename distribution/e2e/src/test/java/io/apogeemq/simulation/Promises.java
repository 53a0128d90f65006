package io.apogeemq.simulation;

import io.apogeemq.common.message.RecordLayout;
import io.apogeemq.namesrv.controller.model.BrokerGroup;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What clients were told, and the check that it holds: at every acknowledgement, delivery and decision
 * of the controller, each broker that could lead next must have all of it on its disk.
 *
 * <p>Messages may be lost in three cases only: all of those brokers lost pages in power cuts, an
 * election was unclean, or an asynchronous master was replaced. Earlier promises are void then.
 */
final class Promises {
    private static final Logger log = LoggerFactory.getLogger(Promises.class);
    private static final int BODY_POSITION = RecordLayout.headerBytes(8, 8);

    /** A message that was acknowledged or delivered; its body begins with its name. */
    private record Promise(String name, long physicalOffset) {
        boolean isKeptBy(BrokerHost broker) {
            return broker.has(
                            physicalOffset + BODY_POSITION,
                            name.getBytes(StandardCharsets.US_ASCII))
                    || physicalOffset < broker.logStart();
        }
    }

    private final Timeline time;
    private final Layout layout;
    private final List<BrokerHost> brokers;
    private final Set<Promise> promises = new LinkedHashSet<>();
    private List<BrokerHost> keepers = List.of(); // who must have everything
    private BrokerHost master;
    private int epoch;
    private int checkedEpoch;
    private int promotions;
    private boolean hadTotalLoss;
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
        return promises.stream()
                .filter(it -> it.physicalOffset() >= logStart)
                .map(Promise::name)
                .toList();
    }

    /** Whether what was confirmed from this time on may be lost. */
    boolean isVoid(long since) {
        return since < voidBefore;
    }

    // ---- clients

    void acknowledged(String name, long physicalOffset, long sentAt) {
        if (sentAt < voidBefore) {
            return;
        }
        Promise promise = new Promise(name, physicalOffset);
        add(promise);
        long copies =
                brokers.stream()
                        .filter(it -> it.mayLackMessages() || it.isStale() || promise.isKeptBy(it))
                        .count();
        time.check(copies >= layout.minCopies(), () -> promise + " has too few copies");
    }

    void delivered(String name, long physicalOffset) {
        if (areDeliveriesFinal()) {
            add(new Promise(name, physicalOffset));
        }
    }

    /** A configured master shows messages also while it has no slave. */
    boolean areDeliveriesFinal() {
        return layout.isElected() && voidBefore == 0;
    }

    private void add(Promise promise) {
        if (promises.add(promise)) {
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
        epoch = group.epoch();
        if (layout.kind() == Layout.Kind.ELECTED_UNCLEANLY
                && !keepers.isEmpty()
                && (!keepers.contains(master) || master.isStale())) {
            makeVoid();
        }
        keepers = group.inSync().stream().map(id -> brokerAt(group.address(id))).toList();
        checkAll();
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
        if (!keepers.isEmpty() && keepers.stream().allMatch(BrokerHost::mayLackMessages)) {
            hadTotalLoss = true;
            makeVoid();
        }
        promises.forEach(this::check);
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
