package io.apogeemq.simulation;

import io.apogeemq.store.crash.SimulatedDisk;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What goes wrong. Faults overlap, and each ends by itself. */
final class Faults {
    private static final Logger log = LoggerFactory.getLogger(Faults.class);
    private static final long LONGEST = 6 * Timeline.SECOND;
    private static final long REBOOT = 2 * Timeline.SECOND;
    private static final List<Kind> FREQUENT = List.of(Kind.POWER_CUT, Kind.ISOLATION);
    private static final List<Kind> ABSENCES =
            List.of(Kind.KILL, Kind.STOP, Kind.FREEZE, Kind.ISOLATION, Kind.POWER_CUT);
    private static final List<Kind> OF_STORAGE = List.of(Kind.RETENTION, Kind.FOREIGN_FILE);
    private static final List<Kind> GENERAL =
            Stream.of(Kind.values()).filter(it -> !OF_STORAGE.contains(it)).toList();
    private static final List<String> THREADS =
            List.of(
                    "flush",
                    "dispatch",
                    "role",
                    "heartbeat",
                    "ha-follow",
                    "ha-send",
                    "ha-reports",
                    "ha-tables",
                    "timer");

    private enum Kind {
        KILL,
        POWER_CUT,
        STOP,
        FREEZE,
        SLOW_THREAD,
        ISOLATION,
        PARTITION,
        CUT_ONE_WAY,
        RESET,
        FULL_DISK,
        FAILING_DISK,
        NEW_MASTER,
        CONTROLLER,
        RETENTION,
        FOREIGN_FILE
    }

    private final Timeline time;
    private final Network network;
    private final Layout layout;
    private final List<BrokerHost> brokers;
    private final ControllerGroup controllers;
    private final Operator operator;
    private final Promises promises;
    private long overAt;

    Faults(
            Timeline time,
            Network network,
            Layout layout,
            List<BrokerHost> brokers,
            ControllerGroup controllers,
            Operator operator,
            Promises promises) {
        this.time = time;
        this.network = network;
        this.layout = layout;
        this.brokers = brokers;
        this.controllers = controllers;
        this.operator = operator;
        this.promises = promises;
    }

    /** Returns when the last fault is over. A few kinds for each seed make rare sequences likely. */
    void play(long nanos) {
        List<Kind> kinds =
                Stream.generate(() -> time.anyOf(time.oneIn(3) ? FREQUENT : GENERAL))
                        .limit(time.random().nextInt(2, 9))
                        .toList();
        long longestPause = time.random().nextInt(3, 10) * Timeline.SECOND;
        long end = time.now() + nanos;
        while (time.now() < end) {
            time.sleep(time.upTo(longestPause));
            strike(
                    time.anyOf(layout.hasStorageFaults() && time.oneIn(3) ? OF_STORAGE : kinds),
                    time.oneIn(3) ? promises.master() : time.anyOf(brokers),
                    time.random().nextLong(LONGEST));
        }
        time.sleep(overAt - time.now());
    }

    /** One member misses messages, and the controllers' record may then say that it has them. */
    void misleadControllers() {
        BrokerHost behind = time.anyOf(brokers);
        List<BrokerHost> others = brokers.stream().filter(it -> it != behind).toList();
        long nanos = time.random().nextLong(LONGEST / 2, 2 * LONGEST);
        others.forEach(other -> separate(behind, other.ip(), nanos));
        if (time.oneIn(2) && controllers.leaderAddress().isPresent()) {
            log.info("FAULT the controllers split behind={}", behind);
            // A consumer that read from both masters could skip messages, as replication.md says.
            separate(behind, Reader.HOST, nanos + REBOOT);
            boolean isWithRival = time.oneIn(2);
            for (String host : ControllerGroup.HOSTS) {
                boolean leads = controllers.leaderAddress().orElseThrow().startsWith(host);
                (leads == isWithRival ? List.of(behind) : others)
                        .forEach(broker -> separate(broker, host, nanos));
            }
            controllers.split(nanos, isWithRival != time.oneIn(5));
            time.sleep(nanos);
        } else {
            time.sleep(nanos - time.upTo(Timeline.SECOND));
            log.info("FAULT the controllers forget behind={}", behind);
            controllers.forget(time.random().nextInt(1, 5));
            others.forEach(it -> strike(time.anyOf(ABSENCES), it, time.upTo(LONGEST)));
        }
    }

    private void strike(Kind kind, BrokerHost broker, long nanos) {
        log.info("FAULT {} broker={} millis={}", kind, broker, nanos / Timeline.MILLISECOND);
        switch (kind) {
            case KILL -> haltWhileWriting(broker).kill(nanos);
            case POWER_CUT -> haltWhileWriting(broker).cutPower(Math.max(REBOOT, nanos));
            case STOP -> broker.stop(nanos);
            case FREEZE -> broker.process().freeze(nanos);
            case SLOW_THREAD -> broker.process().stall(time.anyOf(THREADS), nanos);
            case ISOLATION -> servers().forEach(other -> separate(broker, other, nanos));
            case PARTITION -> separate(broker, time.anyOf(servers()), nanos);
            case CUT_ONE_WAY ->
                    network.cut(
                            time.oneIn(2) ? broker.ip() : time.anyOf(servers()),
                            time.anyOf(servers()),
                            nanos);
            case RESET -> network.resetSome(broker.ip());
            case FULL_DISK -> broker.spoilDisk(disk -> disk.setFull(true), nanos);
            case FAILING_DISK -> broker.spoilDisk(SimulatedDisk::fail, nanos);
            case NEW_MASTER -> changeMaster(nanos);
            case CONTROLLER -> strikeController(nanos);
            case RETENTION -> operator.deleteExpired();
            case FOREIGN_FILE -> fillDisk(broker.disk(), nanos);
        }
        overAt = Math.max(overAt, time.now() + Math.max(REBOOT, nanos));
        promises.checkAll();
    }

    /** Halts a broker within one of its next operations on the disk, if there are any. */
    private BrokerHost haltWhileWriting(BrokerHost broker) {
        SimulatedDisk disk = broker.disk();
        disk.cutPowerAfter(1 + time.upTo(100));
        for (int i = 0; i < 100 && !disk.isOff(); i++) {
            time.sleep(10 * Timeline.MILLISECOND);
        }
        disk.cutPowerAfter(0);
        log.info("halted broker={}", broker);
        return broker;
    }

    private List<String> servers() {
        List<String> all =
                new ArrayList<>(
                        layout.isElected() ? ControllerGroup.HOSTS : List.of(NameServer.HOST));
        brokers.forEach(broker -> all.add(broker.ip()));
        return all;
    }

    private void separate(BrokerHost broker, String other, long nanos) {
        network.cut(broker.ip(), other, nanos);
        network.cut(other, broker.ip(), nanos);
    }

    /** The disk is repaired with a restart. */

    /** Another program takes the space and gives it back, while the broker runs. */
    private void fillDisk(SimulatedDisk disk, long nanos) {
        disk.setNearlyFull(true);
        time.after(nanos, () -> disk.setNearlyFull(false));
    }

    private void changeMaster(long nanos) {
        if (layout.isElected()) {
            operator.elect(time.anyOf(brokers));
        } else {
            operator.promoteSlave(nanos);
        }
    }

    private void strikeController(long nanos) {
        if (time.oneIn(2)) {
            controllers.beUnreliable(nanos);
        } else if (time.oneIn(2)) {
            controllers.changeLeader(nanos / 4);
        } else if (time.oneIn(2) && promises.keepers().size() == brokers.size()) {
            log.info("the controllers lose their data");
            controllers.loseData(nanos);
        } else {
            controllers.restart(nanos);
        }
    }
}
