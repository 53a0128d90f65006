package io.apogeemq.simulation;

import io.apogeemq.store.crash.SimulatedDisk;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What goes wrong in a {@link Deployment}. No mishap waits until the cluster has healed, or spares a last copy. */
final class Mishaps {
    private static final Logger log = LoggerFactory.getLogger(Mishaps.class);
    private static final long LONGEST = 6 * Timeline.SECOND;
    private static final long REBOOT = 2 * Timeline.SECOND;
    private static final List<Duration> CLOCK_ERRORS =
            List.of(
                    Duration.ofHours(8),
                    Duration.ofHours(-8),
                    Duration.ofDays(730),
                    Duration.ofDays(-730));

    private static final List<Kind> FREQUENT =
            List.of(Kind.DAMAGE, Kind.WRONG_CLOCK, Kind.LOST_TABLE);

    private enum Kind {
        KILL,
        STOP,
        POWER_CUT,
        ISOLATION,
        NEW_ADDRESSES,
        WRONG_CLOCK,
        DAMAGE,
        EMPTIED_STORE,
        RESTORED_STORE,
        LOST_TABLE,
        LOST_OBJECT,
        ARCHIVE_OUTAGE,
        SLOW_CONSUMER,
        PROMOTION,
        SWITCH,
        FORCED_SWITCH
    }

    private final Timeline time;
    private final Deployment deployment;
    private final Copies copies;
    private final Ledger ledger;
    private final Traffic traffic;
    private final Remedies remedies;
    private final Backups backups;
    private final Set<Kind> struck = EnumSet.noneOf(Kind.class);
    private int moves;

    Mishaps(
            Deployment deployment,
            Copies copies,
            Ledger ledger,
            Traffic traffic,
            Remedies remedies) {
        this.time = deployment.time;
        this.deployment = deployment;
        this.copies = copies;
        this.ledger = ledger;
        this.traffic = traffic;
        this.remedies = remedies;
        this.backups = new Backups(deployment);
    }

    /** Returns when the last one is over. A few kinds for each seed make rare sequences likely. */
    void play(long nanos) {
        List<Kind> kinds =
                Stream.generate(() -> time.anyOf(time.oneIn(3) ? FREQUENT : List.of(Kind.values())))
                        .limit(time.random().nextInt(2, 7))
                        .toList();
        boolean needsBackups = kinds.contains(Kind.RESTORED_STORE);
        if (needsBackups) {
            backUp();
        }
        long longestPause = time.random().nextInt(3, 12) * Timeline.SECOND;
        long end = time.now() + nanos;
        while (time.now() < end) {
            time.sleep(time.upTo(longestPause));
            if (needsBackups && time.oneIn(3)) {
                backups.take();
            }
            strike(
                    time.anyOf(kinds),
                    time.oneIn(3) ? deployment.master() : time.anyOf(deployment.brokers()),
                    time.random().nextLong(LONGEST));
        }
        time.sleep(LONGEST);
    }

    private void strike(Kind kind, BrokerHost broker, long nanos) {
        log.info("FAULT {} broker={} millis={}", kind, broker, nanos / Timeline.MILLISECOND);
        struck.add(kind);
        switch (kind) {
            case KILL -> broker.kill(nanos);
            case STOP -> broker.stop(nanos);
            case POWER_CUT -> oneOrAll(broker).forEach(it -> cutPower(it, Math.max(REBOOT, nanos)));
            case ISOLATION -> isolate(broker, nanos);
            case NEW_ADDRESSES -> moveAll();
            case WRONG_CLOCK -> setClocks(oneOrAll(broker), time.anyOf(CLOCK_ERRORS), nanos);
            case DAMAGE -> oneOrAll(broker).forEach(it -> damage(it, nanos));
            case EMPTIED_STORE -> remedies.empty(broker);
            case RESTORED_STORE -> restore(broker);
            case LOST_TABLE -> anyOf(tables(broker)).ifPresent(it -> loseTable(broker, it, nanos));
            case LOST_OBJECT -> anyOf(copies.objects()).ifPresent(this::loseObject);
            case ARCHIVE_OUTAGE -> {
                deployment.mountArchive(false);
                time.after(nanos, () -> deployment.mountArchive(true));
            }
            case SLOW_CONSUMER -> traffic.pauseConsumer(5 * nanos);
            case PROMOTION -> promoteSlave();
            case SWITCH -> deployment.standby().ifPresent(it -> remedies.promote(it, false));
            case FORCED_SWITCH -> deployment.standby().ifPresent(it -> forceSwitch(it, nanos));
        }
    }

    private List<BrokerHost> oneOrAll(BrokerHost one) {
        return time.oneIn(3) ? deployment.brokers() : List.of(one);
    }

    private <T> Optional<T> anyOf(List<T> choices) {
        return choices.isEmpty() ? Optional.empty() : Optional.of(time.anyOf(choices));
    }

    void cutPower(BrokerHost broker, long nanos) {
        remedies.mayBeNeeded();
        ledger.cutPower(broker, nanos);
    }

    void isolate(BrokerHost broker, long nanos) {
        deployment.sites.forEach(it -> separate(broker.ip(), it.hosts(), nanos));
        separate(broker.ip(), ControllerGroup.HOSTS, nanos);
    }

    private void separate(String host, List<String> others, long nanos) {
        for (String other : others) {
            deployment.network.cut(host, other, nanos);
            deployment.network.cut(other, host, nanos);
        }
    }

    private void moveAll() {
        moves++;
        for (BrokerHost broker : deployment.brokers()) {
            broker.moveTo(
                    "127.2." + moves + broker.ip().substring(broker.ip().lastIndexOf('.')),
                    time.upTo(LONGEST));
        }
    }

    /** They are corrected after this time. */
    private void setClocks(List<BrokerHost> brokers, Duration error, long nanos) {
        log.info("FAULT clocks={} error={}", brokers, error);
        brokers.forEach(it -> it.setClockError(error));
        time.after(nanos, () -> brokers.forEach(it -> it.setClockError(Duration.ZERO)));
    }

    private void damage(BrokerHost broker, long nanos) {
        anyOf(List.copyOf(broker.log().entrySet()))
                .ifPresent(
                        file -> {
                            int used = usedBytes(file.getValue());
                            damage(
                                    broker,
                                    time.anyOf(List.of(DamagedLogs.Kind.values())),
                                    file.getKey(),
                                    time.random().nextInt(used),
                                    nanos);
                        });
    }

    void damage(BrokerHost broker, DamagedLogs.Kind kind, long file, int position, long downNanos) {
        log.info("FAULT {} broker={} file={} position={}", kind, broker, file, position);
        remedies.mayBeNeeded();
        ledger.blame(
                () ->
                        broker.restartWith(
                                downNanos,
                                disk -> kind.strike(disk, BrokerHost.logFile(file), position)));
    }

    static int usedBytes(ByteBuffer file) {
        int used = file.limit();
        while (file.get(used - 1) == 0) {
            used--;
        }
        return used;
    }

    void backUp() {
        time.check(backups.take(), () -> "the backup of a healthy cluster fails");
    }

    void restore(BrokerHost broker) {
        replaceDisk(broker, backups.restore(broker.process().millis()));
    }

    void replaceDisk(BrokerHost broker, SimulatedDisk disk) {
        remedies.mayBeNeeded();
        ledger.blame(() -> broker.replaceDisk(disk));
    }

    private static List<String> tables(BrokerHost broker) {
        return broker.disk().filesBelow(BrokerHost.STORE.resolve("config")).stream()
                .map(it -> it.getFileName().toString())
                .filter(it -> it.endsWith(".json"))
                .toList();
    }

    void loseTable(BrokerHost broker, String file, long downNanos) {
        log.info("FAULT table={}", file);
        remedies.mayBeNeeded();
        broker.kill(downNanos);
        broker.disk().remove(BrokerHost.STORE.resolve("config/" + file));
        broker.disk().remove(BrokerHost.STORE.resolve("config/" + file + ".bak"));
    }

    void loseObject(String object) {
        log.info("FAULT object={} messages={}", object, copies.inObject(object));
        ledger.blame(
                () ->
                        time.check(
                                deployment.archive().resolve(object).toFile().delete(),
                                () -> object + " can't be deleted"));
    }

    void promoteSlave() {
        Site site = deployment.active();
        if (!site.layout.isElected() && site.brokers.size() > 1) {
            remedies.mayBeNeeded();
            if (site.layout.kind() == Layout.Kind.ASYNC_MASTER) {
                ledger.failsOverAsynchronously(site.master(), site.slaves().get(0));
            }
            site.promoteSlave();
        }
    }

    /** The old site goes on, and takes messages until the clients move. */
    void forceSwitch(Site standby, long nanos) {
        remedies.mayBeNeeded();
        standby.hosts().forEach(it -> separate(it, deployment.active().hosts(), LONGEST + nanos));
        remedies.promote(standby, true);
    }

    @Override
    public String toString() {
        return struck.toString();
    }
}
