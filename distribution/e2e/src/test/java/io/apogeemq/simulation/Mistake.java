package io.apogeemq.simulation;

import java.util.List;
import java.util.stream.IntStream;

/**
 * Bugs that the simulation must notice. Each replaces a piece of a server's source code; in the
 * replacement {@code $0} is that piece, and {@code WRONG} is true while the mistake is tried.
 */
enum Mistake {
    ACKNOWLEDGES_BEFORE_THE_REPORT(
            Layout.Kind.ELECTED,
            "replication/ReplicaConnection",
            "next = sentEnd - body.remaining();",
            "$0 if (WRONG) replica.reported(next);"),
    ACKNOWLEDGES_BEFORE_THE_FLUSH(Layout.Kind.ELECTED, "Roles", "flushAs(true", "$0 && !WRONG"),
    REPORTS_WHAT_IS_NOT_FLUSHED(
            Layout.Kind.ELECTED,
            "replication/LogReceiver",
            "store.persistedOffset() < appendedEnd",
            "!WRONG && $0"),
    SHRINKS_THE_SET_WITHOUT_CONSENT(
            Layout.Kind.ELECTED,
            "replication/InSyncSet",
            "sharedEnd = missing > 0",
            "$0 && !WRONG"),
    BEGINS_AN_EPOCH_BEFORE_THE_FLUSH(
            Layout.Kind.ELECTED,
            "replication/MemberStore",
            "machine.clock().await(store.flush(),",
            "if (!WRONG) $0",
            "state/StateJournal", // a slave that saves its tables flushes too
            "clock.await(store.flush(),",
            "if (!WRONG) $0"),
    REPORTS_TO_THE_OLD_MASTER_WHILE_IT_LEADS(
            Layout.Kind.ELECTED,
            "replication/LogReceiver",
            "appendedEnd = store.replicaLog().append(received);",
            "if (WRONG && store.state() instanceof io.apogeemq.store.StoreState.Writable) report(next + count); else $0",
            "replication/FollowerFeature",
            "follower.close();",
            "if (WRONG) return; $0"),
    APPENDS_AFTER_A_POWER_CUT_WITHOUT_FETCHING(
            Layout.Kind.SYNC_MASTER,
            "replication/CatchUp",
            "receiver.receivedEnd() < logEnd",
            "!WRONG && $0"),
    KEEPS_RECORDS_BEHIND_A_HOLE(
            Layout.Kind.SYNC_MASTER,
            "replication/MemberStore",
            "closed.truncate(whole, flushedFirst);",
            "if (!WRONG) $0"),
    TRUNCATES_BELOW_WHAT_IT_HAS_SHOWN(
            Layout.Kind.ELECTED,
            "pull/PullProcessor",
            "store.hasUnconfirmedTail()",
            "!WRONG && $0"),
    TRUNCATES_WHAT_WAS_CONFIRMED(
            Layout.Kind.SYNC_MASTER,
            "replication/Truncation",
            "confirmedEnd > from",
            "!WRONG && $0"),
    CONFIRMS_A_CHANGE_THAT_ONLY_IT_HAS(
            Layout.Kind.ELECTED,
            "ack/ChangeAcks",
            "long end = store.offsets().max();",
            "$0 if (WRONG) return CompletableFuture.completedFuture(Optional.empty());"),
    GIVES_OUT_A_KEY_BEFORE_IT_IS_RECORDED(
            Layout.Kind.ELECTED, "pop/PopProcessor", "|| ask.isByKey()", "$0 && !WRONG"),
    FORGETS_THE_KEYS_OF_RESTORED_LEASES(
            Layout.Kind.ELECTED, "pop/LookAhead", "hash(keyOf(SourceRecord", "WRONG ? offset : $0"),
    IGNORES_ITS_EXPIRED_LEASE(
            Layout.Kind.ELECTED_UNCLEANLY,
            "failover/RoleKeeper",
            "() -> hasLease(epoch)",
            "$0 || WRONG"),
    EXPIRES_THE_ARCHIVE_WITH_THE_LOG(
            Ledger.DESTROYED, "archive/Expiry", "retention > 0", "!WRONG && $0"),
    SENDS_READERS_PAST_THE_ARCHIVE(
            Ledger.SKIPPED,
            "archive/read/ArchiveReadFeature",
            "from >= chain.nextOffset(queueId)",
            "WRONG || $0"),
    GIVES_UP_A_TAIL_IN_SILENCE(
            LossReports.UNREPORTED,
            "replication/Follower",
            "store.losses().masterLacks(from);",
            "if (!WRONG) $0"),
    FOUNDS_WITHOUT_AN_ABSENT_NODE(
            NodeScenario.class,
            NodeScenario.FOUNDED_AGAIN,
            "node/Founding",
            "!absent.isEmpty() ||",
            "!WRONG && $0"),
    TAKES_A_USED_FOLDER_FOR_A_NEW_ONE(
            NodeScenario.class,
            NodeScenario.FOUNDED_AGAIN,
            "node/Founding",
            "isUsed && !hasLog",
            "!WRONG && $0"),
    IGNORES_THE_SETTINGS_OF_ITS_SET(
            NodeScenario.class,
            NodeChanges.FORGOTTEN,
            "reconfigure/StoredSettings",
            "row == null",
            "WRONG || $0"),
    DROPS_A_MEMBER_BEFORE_IT_ADDS_ONE(
            NodeScenario.class,
            NodeScenario.FEWER_COPIES,
            "node/Steps",
            "set.nodes().size() > wanted.nodes().size()",
            "$0 || (WRONG && set.nodes().size() == wanted.nodes().size())"),
    BEGINS_A_NEW_SET_WITHOUT_SETTINGS(
            NodeScenario.class,
            NodeChanges.FORGOTTEN,
            "replication/Seeding",
            "entries.add(table.entry(model));",
            "if (WRONG) entries.clear(); $0"),
    LETS_A_SLOW_SLAVE_RETURN_AT_ONCE(
            SickScenario.class,
            SickScenario.SLOW,
            "replication/SlowSlaves",
            "probation.lasts(now)",
            "$0 && !(WRONG && !lateness.isLate())"),
    PLACES_COPIES_IN_ONE_ZONE(
            ZoneScenario.class,
            ZoneScenario.STOPPED,
            "node/Planner",
            "zones.inZoneOf(it, taken)",
            "WRONG ? -$0 : $0"),
    HIDES_THE_HISTORY_OF_A_NODE(
            NodeScenario.class,
            NodeScenario.HIDDEN,
            "replication/Follower",
            "store.losses().masterLacks(from);",
            "if (!WRONG) $0");

    /** @param source a class, by its path below the package of the broker, or in the package {@code node} */
    record Edit(String source, String piece, String replacement) {}

    @SuppressWarnings("ImmutableEnumChecker") // the list is immutable
    private final List<Edit> edits;

    private final Class<?> scenario;
    private final Layout.Kind shownBy; // null: any cluster shows it
    private final String complaint;

    Mistake(Layout.Kind shownBy, String... texts) {
        this.scenario = Scenario.class;
        this.shownBy = shownBy;
        this.complaint = "";
        this.edits =
                IntStream.iterate(0, i -> i < texts.length, i -> i + 3)
                        .mapToObj(i -> new Edit(texts[i], texts[i + 1], texts[i + 2]))
                        .toList();
    }

    /** A mistake that {@link MishapScenario} must notice, with this complaint. */
    Mistake(String complaint, String source, String piece, String replacement) {
        this(MishapScenario.class, complaint, source, piece, replacement);
    }

    Mistake(Class<?> scenario, String complaint, String source, String piece, String replacement) {
        this.scenario = scenario;
        this.shownBy = null;
        this.complaint = complaint;
        this.edits = List.of(new Edit(source, piece, replacement));
    }

    /** The class that plays its seeds. */
    Class<?> scenario() {
        return scenario;
    }

    boolean explains(Throwable noticed) {
        return String.valueOf(noticed.getMessage()).startsWith(complaint);
    }

    /** Whether the cluster of a seed is of the kind in which this mistake is looked for. */
    boolean isTriedWith(long seed) {
        if (scenario == NodeScenario.class) {
            NodeScenario.Shape shape = NodeScenario.Shape.draw(new Timeline(seed));
            return switch (this) {
                case BEGINS_A_NEW_SET_WITHOUT_SETTINGS -> shape.nodes() == 1;
                case DROPS_A_MEMBER_BEFORE_IT_ADDS_ONE -> NodeScenario.changesMachines(seed);
                default -> !NodeScenario.changesMachines(seed) && shape.replicaSets() == 1;
            };
        }
        return shownBy == null || Layout.draw(new Timeline(seed)).kind() == shownBy;
    }

    List<Edit> edits() {
        return edits;
    }
}
