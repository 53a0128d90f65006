package io.apogeemq.broker.site;

import io.apogeemq.broker.config.ReplicationKeys;
import io.apogeemq.broker.feature.FeatureHost;
import io.apogeemq.broker.feature.Lasting;
import io.apogeemq.broker.state.JsonTable;
import io.apogeemq.broker.state.StateFeature;
import io.apogeemq.broker.state.StateJournal;
import io.apogeemq.remoting.protocol.replica.SiteSwitch;
import io.apogeemq.remoting.protocol.replica.SiteSwitch.Step;
import java.util.List;
import java.util.Optional;

/**
 * The site of this broker, and whether its master may append.
 *
 * <pre>
 * last switch              the master of a site is a standby
 *   NONE                     if it has standbyOf
 *   HANDED_OVER, REJOINED    always
 *   REPLACED                 always, and it copies nothing until it has rejoined
 *   TAKEN_OVER, FORCED       unless the switch names its site
 * </pre>
 *
 * A standby stays one until it is promoted, whatever it replays: the log may have old switches to its site.
 *
 * <p>Threads: safe for any thread; changes are not for io threads.
 */
public final class Site {
    private static final Lasting<SiteTable> TABLE = new Lasting<>();
    private static final Lasting<StandbyTable> STANDBY_TABLE = new Lasting<>();

    /** What a term of a master is meant to be, and the switch with which it begins. */
    public record Duty(boolean isStandby, Optional<SiteSwitch> opening) {
        public boolean isForced() {
            return opening.filter(it -> it.step() == SiteSwitch.Step.FORCED).isPresent();
        }
    }

    /** Ends the building of a master whose site is not active. Only the journal or the other site knows that. */
    public static final class NotActive extends RuntimeException {
        private static final long serialVersionUID = 1L;

        private final boolean keepsLog;
        private final transient Duty duty;

        private NotActive(boolean keepsLog, Optional<SiteSwitch> learned) {
            super("another site is active");
            this.keepsLog = keepsLog;
            this.duty = new Duty(true, learned);
        }

        /** For a master that has just learned that it was replaced. */
        public static NotActive after(SiteSwitch replaced) {
            return new NotActive(true, Optional.of(replaced));
        }

        /** Of the term that is built instead. */
        public Duty duty() {
            return duty;
        }

        /** Whether the log may have messages that no other site has, and that no operator has given up. */
        public boolean keepsLog() {
            return keepsLog;
        }
    }

    private final StateJournal journal;
    private final SiteTable table;
    private final StandbyTable standby;
    private final JsonTable<Long> rejoined;
    private final String name;
    private final List<String> standbyOf;
    private final boolean isStandby;

    /**
     * Call after a table that always has a file, and before any feature that appends.
     *
     * @throws NotActive if the host is a master that must not append
     */
    public Site(FeatureHost host, StateFeature state, Duty duty) {
        this.journal = state.journal();
        this.table = TABLE.in(host, () -> journal.open(new SiteTable()));
        this.standby = STANDBY_TABLE.in(host, () -> journal.open(new StandbyTable()));
        this.rejoined =
                new JsonTable<>(
                        host.store().smallFiles(),
                        host.configDir().resolve("rejoinedAt.json"),
                        in -> in.requireLong("logEnd"));
        this.name = ReplicationKeys.siteName(host.live().values());
        this.standbyOf = host.live().values().addresses(ReplicationKeys.STANDBY_OF);
        this.isStandby = duty.isStandby;
        if (host.isMaster() && duty.opening.isEmpty() && !isActive()) {
            Step last = lastSwitch().step();
            throw new NotActive(
                    last == Step.NONE || last == Step.HANDED_OVER || last == Step.REPLACED,
                    Optional.empty());
        }
        state.holdings().in(table.name(), standby.name()).nothing("they have no topics or groups");
        host.live().setStandby(isStandby);
        duty.opening.ifPresent(step -> host.onStart(() -> record(step)));
    }

    /** Whether the last switch lets the master of this site append. */
    public boolean isActive() {
        SiteSwitch last = lastSwitch();
        return switch (last.step()) {
            case NONE -> standbyOf.isEmpty();
            case HANDED_OVER, REJOINED, REPLACED -> false;
            case TAKEN_OVER, FORCED -> last.site().equals(name);
        };
    }

    public String name() {
        return name;
    }

    /** Whether this broker is the master of its site, and copies the log of the other one. */
    public boolean isStandby() {
        return isStandby;
    }

    public SiteSwitch lastSwitch() {
        return table.last();
    }

    /** Where this broker finds the master of the other site. */
    public List<String> otherNameServers() {
        SiteSwitch last = lastSwitch();
        if (!standbyOf.isEmpty()) {
            return standbyOf;
        }
        return remembered()
                .map(StandbyTable.Row::nameServers)
                .filter(it -> !it.isEmpty())
                .orElse(last.site().equals(name) ? last.formerNameServers() : last.nameServers());
    }

    /** Whether this site is active, and has had another one that no operator has given up. */
    public boolean expectsStandby() {
        return isActive()
                && remembered()
                        .map(StandbyTable.Row::isExpected)
                        .orElse(lastSwitch().isPromotion());
    }

    /** Records that a standby follows this site, so that each later master knows of it. */
    public void rememberStandby(List<String> nameServers, String master) {
        if (!isStandby && isActive()) {
            recordStandby(true, nameServers, master);
        }
    }

    /** The address of the standby that has followed this site last. */
    public Optional<String> standbyMaster() {
        return remembered().map(StandbyTable.Row::master).filter(it -> !it.isEmpty());
    }

    public void forgetStandby() {
        if (expectsStandby()) {
            recordStandby(false, List.of(), "");
        }
    }

    private void recordStandby(boolean isExpected, List<String> nameServers, String master) {
        journal.change(
                () ->
                        standby.changeTo(
                                new StandbyTable.Row(
                                        lastSwitch().rank(), isExpected, nameServers, master)));
    }

    private Optional<StandbyTable.Row> remembered() {
        return Optional.of(standby.row())
                .filter(it -> isActive() && it.rank() == lastSwitch().rank());
    }

    /**
     * Notes that the other site has taken over; false if that is old news. It needs no room in the log and no slave.
     * The slaves get it with the tables, when they connect to the next term.
     */
    public boolean replace(SiteSwitch replaced) {
        return journal.read(
                () -> {
                    boolean isNews = isActive() && replaced.rank() >= lastSwitch().rank();
                    if (isNews) {
                        journal.changeLocally(table, () -> table.set(replaced));
                    }
                    return isNews;
                });
    }

    /** Whether this standby waits for an operator's consent before it follows. */
    public boolean isReplaced() {
        return isStandby && lastSwitch().step() == Step.REPLACED;
    }

    /** Whether an operator has given up the messages that the active site lacks. */
    public boolean mayDiscard() {
        return isStandby && lastSwitch().step() == Step.REJOINED;
    }

    /** Keeps that consent for slaves that come when this standby has the active site's table. */
    public void rejoinedAt(long logEnd) {
        rejoined.write(out -> out.beginObject().member("logEnd", logEnd).endObject());
    }

    /**
     * Whether an operator has given up what a slave has behind a physical offset.
     *
     * @param isElected then another member may have got the consent. No restored or shortened store is elected
     */
    public boolean maySlavesDiscard(long from, boolean isElected) {
        return isStandby
                && (mayDiscard()
                        || (isElected && lastSwitch().step() == Step.FORCED)
                        || rejoined.loadIfReadable().filter(it -> from <= it).isPresent());
    }

    /** Appends a switch to the journal. A standby only notes it, until it copies the active site's table. */
    public void record(SiteSwitch step) {
        SiteSwitch next = step.after(lastSwitch());
        if (isStandby) {
            journal.changeLocally(table, () -> table.set(next));
        } else {
            journal.change(() -> List.of(table.entry(next)));
            if (next.step() == Step.HANDED_OVER) {
                journal.handOver();
            }
        }
    }
}
