package io.apogeemq.admin.operations.migrate;

import static io.apogeemq.admin.operations.migrate.Progress.unless;
import static io.apogeemq.admin.operations.migrate.SendFence.SENDS_FROM;
import static io.apogeemq.admin.operations.migrate.SendFence.YEAR_3000;

import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.broker.config.BrokerConfigKeys.BrokerRole;
import io.apogeemq.client.admin.BrokerNode;
import io.apogeemq.client.error.ClientException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The steps that make a slave the master without losing a message. Keeps no state: the roles of the
 * two brokers tell where to go on.
 *
 * <pre>
 * old master       new master   next
 * master           slave        1 and 2: check; 3: make the old master read-only, check again
 * slave with id 0  slave        the same; 4: the operator stops the old master
 * stopped          slave        4: promote, if its log has the end that step 3 has printed
 * not id 0         master       nothing
 * </pre>
 */
public final class Migration {
    private static final String ROLE = "brokerRole";
    private static final Map<String, String> APACHE_TIMERS_STOPPED =
            Map.of("timerStopEnqueue", "true", "timerEnableRetryUntilSuccess", "true");
    private static final Map<String, String> APACHE_RUNNING =
            Map.of("timerStopEnqueue", "false", SENDS_FROM, "0");
    private static final List<String> UNSUPPORTED =
            List.of(
                    "enableControllerMode",
                    "enableDLegerCommitLog",
                    "enableSlaveActingMaster",
                    "timerRocksDBEnable",
                    "transRocksDBEnable");

    /** Apache's broker updates the progress of its timers every second. */
    private static final Duration TIMERS_SAVED = Duration.ofSeconds(3);

    private final Member from;
    private final Member to;
    private final Optional<BrokerRole> givenRole;
    private final SettingsCheck settings;
    private final boolean discardsPops;
    private final Progress progress;
    private final Comparison comparison;

    /** @param givenRole of the broker that is the master afterwards */
    public Migration(
            Member from,
            Member to,
            Optional<BrokerRole> givenRole,
            SettingsCheck settings,
            boolean discardsPops,
            Progress progress) {
        this.from = from;
        this.to = to;
        this.givenRole = givenRole;
        this.settings = settings;
        this.discardsPops = discardsPops;
        this.progress = progress;
        this.comparison = new Comparison(from, to, progress);
    }

    /** Steps 1 and 2, which change nothing. */
    public void dryRun() {
        check();
        comparison.deliveries(false);
    }

    /** @param checkedEnd end of the log as an earlier run has printed it */
    public void run(Optional<Long> checkedEnd) {
        if (to.isMaster()) {
            require(
                    from.role().isEmpty() || !hasMasterId(from),
                    "both brokers have the id 0; stop the one that is not to be the master");
            awaitMaster(to, checkedEnd.orElse(0L));
        } else if (from.role().isEmpty()) {
            require(
                    checkedEnd.isPresent(),
                    from
                            + " does not answer, so the slave may lack messages. If step 3 was done,"
                            + " add the options that it has printed; else start that broker as master");
            replace(role(), checkedEnd.orElseThrow());
        } else {
            check();
            BrokerRole role = role();
            replace(role, drain(role));
        }
    }

    /** Undoes step 3. */
    public void abort() {
        require(
                !to.isMaster(),
                to
                        + " is the master already; to go back, start "
                        + from
                        + " as its slave and migrate the other way");
        require(hasMasterId(from), from + " is not the old master: its brokerId is not 0");
        resume(role());
    }

    private BrokerRole role() {
        Optional<BrokerRole> role = givenRole.or(from::role).filter(it -> it != BrokerRole.SLAVE);
        require(
                role.isPresent(),
                "the role that "
                        + from
                        + " had is not known; add --role SYNC_MASTER or ASYNC_MASTER");
        return role.orElseThrow();
    }

    private void check() {
        progress.say("Step 1: check that " + to + " is a slave of " + from);
        Map<String, String> master = from.settings();
        Map<String, String> slave = to.settings();
        for (String key : UNSUPPORTED) {
            require(
                    !"true".equals(master.get(key)) && !"true".equals(slave.get(key)),
                    "brokers with "
                            + key
                            + "=true can't be migrated live; migrateCheck shows the way for them");
        }
        require(hasMasterId(from), from + " is not the master; clusterList shows which broker is");
        require(
                to.isSlave() && !hasMasterId(to),
                "start " + to + " with brokerRole=SLAVE and a brokerId above 0");
        for (String key : List.of("brokerClusterName", "brokerName")) {
            requireSame(key, master.get(key).equals(slave.get(key)), master);
        }
        requireSame("mappedFileSizeCommitLog", from.logFileBytes() == to.logFileBytes(), master);
        requireSame("messageDelayLevel", from.delayLevels().equals(to.delayLevels()), master);
        String zone = Member.zoneOf(from.cluster().info(), master.get("brokerName"));
        require(
                zone.isEmpty() || to.isApache() || zone.equalsIgnoreCase(slave.get("zoneName")),
                "start " + to + " with the master's zoneName=" + zone);
        settings.run(master, slave, progress);
        requireSettledPops();
        if (from.isApache() && !to.isApache() && from.hasPopped()) {
            progress.warn(
                    "groups have popped from " + from + "; repeat their setConsumeMode afterwards");
        }
        requireTimersDeliverable();
        require(
                !from.isApache()
                        || !from.hasTimers()
                        || master.keySet().containsAll(APACHE_TIMERS_STOPPED.keySet()),
                from
                        + " can't stop its timers and would drop some; update it to a release with timerEnableRetryUntilSuccess");
        progress.await(
                "registration",
                () ->
                        unless(
                                from.isRegisteredAsMaster()
                                        && to.cluster().brokerAt(to.address()).isPresent(),
                                "the NameServers don't know both; use the addresses of clusterList"));
        progress.say("Step 2: compare the brokers");
        comparison.log();
        comparison.records();
        comparison.tables();
        comparison.queueEnds();
    }

    /** Apache's offset of a group lies behind the messages that the group has popped and not acknowledged. */
    private void requireSettledPops() {
        if (discardsPops || !from.isApache() || to.isApache()) {
            return;
        }
        var broker = OldBroker.of(new BrokerNode("", "", 0, from.address()), from);
        boolean isUnknown = broker.isOn("popConsumerKVServiceEnable");
        require(
                !isUnknown && new WaitingMessages(broker).pops() == 0,
                from
                        + (isUnknown
                                ? " keeps its pops in RocksDB, where they can't be counted"
                                : " has pops that are not settled")
                        + ", and their messages would not come again. Stop the groups that pop, and wait until their"
                        + " invisible times are over. --discardPops gives up those that are left");
    }

    private void requireTimersDeliverable() {
        require(
                !to.isApache()
                        || "true".equals(to.settings().get("timerWheelEnable"))
                        || !hasWaitingTimers(),
                to
                        + " can't deliver the messages that wait for their delivery time; timerList shows them");
    }

    private boolean hasWaitingTimers() {
        return !from.cluster()
                .brokerStatus(from.address())
                .getOrDefault("timerCongestNum", "0")
                .equals("0");
    }

    private void requireSame(String key, boolean isSame, Map<String, String> master) {
        require(isSame, "start " + to + " with the master's " + key + '=' + master.get(key));
    }

    /** Step 3. Returns the end of both logs. */
    private long drain(BrokerRole role) {
        Optional<BrokerRole> before = from.role().filter(it -> it != BrokerRole.SLAVE);
        progress.say("Step 3: make " + from + " read-only and copy the rest");
        progress.say("  To go back, run this command with --abort --role " + before.orElse(role));
        if (to.isApache()) {
            change(to, APACHE_RUNNING); // its file may be from an earlier migration
        }
        requireTimersDeliverable(); // again, since step 2 may have taken long
        try {
            makeReadOnly();
            long end = from.logEnd();
            comparison.log();
            comparison.tables();
            comparison.queueEnds();
            comparison.deliveries(true);
            requireSettledPops(); // again, since a group may have started meanwhile
            require(from.logEnd() == end, "the log of " + from + " still grows");
            return end;
        } catch (CommandFailed | ClientException e) {
            if (before.isPresent() && !to.isMaster()) {
                progress.say("Going back, because step 3 has failed: " + e.getMessage());
                resume(before.get());
            }
            throw e;
        }
    }

    private void makeReadOnly() {
        if (from.isApache()) {
            // Or it drops timers that it fails to append. timerStopDequeue can't be set at run
            // time.
            change(from, APACHE_TIMERS_STOPPED);

            require(
                    !from.hasTimers()
                            || from.settings()
                                    .entrySet()
                                    .containsAll(APACHE_TIMERS_STOPPED.entrySet()),
                    from + " ignores one of the settings " + APACHE_TIMERS_STOPPED);
            // Clients retry this refusal on other brokers, and sends in flight complete.
            change(from, Map.of(SENDS_FROM, YEAR_3000));
            comparison.log();
        }
        change(from, Map.of(ROLE, BrokerRole.SLAVE.name()));
        progress.await("read-only", () -> unless(from.isSlave(), from + " is still a master"));
        if (from.isApache() && from.hasTimers()) { // older progress would repeat some
            Progress.pause(TIMERS_SAVED);
        }
    }

    private void resume(BrokerRole role) {
        progress.await(
                "old master answers",
                () -> unless(from.role().isPresent(), "start " + from + " as master"));
        requireNoMasterBut(from);
        change(from, Map.of(ROLE, role.name()));
        awaitMaster(from, 0);
    }

    /** Step 4. */
    private void replace(BrokerRole role, long end) {
        progress.say("Step 4: replace the master");
        progress.say(
                "  If this command ends early, run it again with --role "
                        + role
                        + " --logEnd "
                        + end);
        if (from.role().isPresent()) {
            progress.say("  NOW: stop the broker " + from);
        }
        progress.await(
                "old master stopped",
                () -> {
                    require(!from.isMaster(), from + " is a master again; don't stop it");
                    return unless(
                            from.role().isEmpty() && !from.isRegisteredAsMaster(),
                            from + " is read-only; stop it, or go back with --abort");
                });
        progress.await("new master answers", () -> unless(to.role().isPresent(), "start " + to));
        if (!to.isMaster()) {
            promote(role, end);
        }
        awaitMaster(to, end);
    }

    private void promote(BrokerRole role, long end) {
        requireNoMasterBut(to);
        long copied = to.logEnd();
        require(
                copied == end,
                "the log of %s ends at %s, not at %s; start %s as master and begin again"
                        .formatted(to, copied, end, from));
        if (to.isApache()) {
            progress.say(
                    "  NOW: stop %s, set brokerId=0 and brokerRole=%s in its file, and start it"
                            .formatted(to, role));
        } else {
            // Refused until the old master's process has closed its port.
            progress.await(
                    "promotion",
                    () -> {
                        change(to, Map.of(ROLE, role.name()));
                        return Optional.empty();
                    });
        }
    }

    private void requireNoMasterBut(Member broker) {
        String name = broker.settings().get("brokerName");
        for (BrokerNode master : broker.cluster().masters()) {
            require(
                    !master.brokerName().equals(name) || master.address().equals(broker.address()),
                    "'" + master.address() + "' is the master of '" + name + "' now");
        }
    }

    private void awaitMaster(Member broker, long logEnd) {
        progress.await(
                "master registered",
                () ->
                        unless(
                                broker.isMaster() && broker.isRegisteredAsMaster(),
                                broker + " does not run as master yet"));
        // Retried, because 4.9 fails to tell its status right after its start.
        progress.await(
                "log complete",
                () -> {
                    require(
                            broker.logEnd() >= logEnd,
                            broker
                                    + " has lost the end of its log; stop it and start the old master again");
                    return Optional.empty();
                });
        if (broker.isApache()) {
            change(broker, APACHE_RUNNING);
        }
    }

    /** Changes those of the settings that the broker has, with other values. */
    private void change(Member broker, Map<String, String> wanted) {
        Map<String, String> now = broker.settings();
        Map<String, String> changes = new HashMap<>(wanted);
        changes.entrySet()
                .removeIf(it -> now.getOrDefault(it.getKey(), it.getValue()).equals(it.getValue()));
        if (!changes.isEmpty()) {
            String remark = broker.cluster().updateBrokerConfig(broker.address(), changes);
            if (!remark.isEmpty()) {
                progress.warn(broker + " is changed " + remark);
            }
        }
    }

    private static boolean hasMasterId(Member broker) {
        return "0".equals(broker.settings().get("brokerId"));
    }

    private static void require(boolean condition, String otherwise) {
        if (!condition) {
            throw new CommandFailed(otherwise);
        }
    }
}
