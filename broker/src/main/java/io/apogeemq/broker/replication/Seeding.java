package io.apogeemq.broker.replication;

import io.apogeemq.broker.core.Core;
import io.apogeemq.broker.feature.FeatureHost;
import io.apogeemq.broker.feature.Lasting;
import io.apogeemq.broker.member.BrokerCalls;
import io.apogeemq.broker.member.GroupMembers;
import io.apogeemq.broker.site.Site;
import io.apogeemq.broker.site.SiteChanges;
import io.apogeemq.broker.state.StateEntry;
import io.apogeemq.broker.state.StateJournal;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.json.JsonBody;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.replica.SiteStatus;
import io.apogeemq.remoting.protocol.replica.SiteSwitch;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives a replica set that was added to a cluster the users, groups and stored settings of another set, its
 * <em>model</em>. Until then its members don't register, know no user and take no change.
 *
 * <pre>
 * this master   the model's master   what happens
 *   active        active               it appends the model's rows, and the mark, as one change
 *   standby       standby              it copies its own set of the other site, which has the mark
 *   otherwise, the sites were switched: it takes the model's role
 * </pre>
 *
 * A store with users or topics but without the mark comes from a set that began otherwise, and is never seeded.
 *
 * <p>Threads: the admin executor, of which it takes one thread at most; any thread asks.
 */
public final class Seeding {
    private static final Logger log = LoggerFactory.getLogger(Seeding.class);

    /** In FETCH_STATE, it asks for the {@link #document}. */
    static final String FIELD = "forNewSet";

    private static final Lasting<SeedTable> TABLE = new Lasting<>();
    private static final String ENTRIES = "entries";
    private static final Duration INTERVAL = Duration.ofMillis(250);
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    /** A command that counted the sets before this one began has changed the model by then, or counts again. */
    private static final Duration TIME_FOR_COMMANDS = Duration.ofSeconds(5);

    /** Tells the other features whether the broker serves clients. It stays open for a set without a model. */
    public static final class Gate {
        private volatile Optional<String> waitsFor = Optional.empty(); // written by: Seeding

        /** Hot. */
        public boolean isOpen() {
            return waitsFor.isEmpty();
        }

        /** Why it is closed. */
        public Optional<String> waitsFor() {
            return waitsFor;
        }
    }

    private final Core core;
    private final FeatureHost host;
    private final StateJournal journal;
    private final String model;
    private final Gate gate;
    private final Site site;
    private final SiteChanges sites;
    private final FollowerFeature follower;
    private final BooleanSupplier hasUsers;
    private final Runnable takeSettings;
    private final SeedTable table;
    private final long beganNanos;
    private final AtomicBoolean isBusy = new AtomicBoolean();

    /** Build it after the tables that it fills, so that a slave replays the mark last. */
    public Seeding(
            Core core,
            String model,
            Gate gate,
            Site site,
            SiteChanges sites,
            FollowerFeature follower,
            BooleanSupplier hasUsers,
            Runnable takeSettings) {
        this.core = core;
        this.host = core.host();
        this.journal = core.state().journal();
        this.model = model;
        this.gate = gate;
        this.site = site;
        this.sites = sites;
        this.follower = follower;
        this.hasUsers = hasUsers;
        this.takeSettings = takeSettings;
        this.table = TABLE.in(host, () -> journal.open(new SeedTable()));
        this.beganNanos = host.clock().nanoTime();
        if (!hasBegun()) {
            waitBecause("");
        }
        core.holds(table.name()).nothing("it has no topics or groups");
        if (table.isUnused()) {
            host.every(INTERVAL, "seeding", this::turn, host.admin());
        }
    }

    /** Returns whether that is news. */
    private boolean waitBecause(String problem) {
        String source = site.isActive() ? model : "the active site";
        var why =
                Optional.of(
                        "this new replica set waits for the users and settings of "
                                + source
                                + problem);
        boolean isNews = !why.equals(gate.waitsFor);
        gate.waitsFor = why;
        return isNews;
    }

    private boolean hasBegun() {
        return journal.read(() -> !table.isUnused() || hasUsers.getAsBoolean() || hasTopics());
    }

    private boolean hasTopics() {
        return !core.topics().configs().table().topics().keySet().stream()
                .allMatch(core.topics().system()::contains);
    }

    private void turn() {
        if (!isBusy.compareAndSet(false, true)) {
            return;
        }
        try {
            boolean mayAsk =
                    (host.isMaster() || (host.isStandby() && follower.followed().isEmpty()))
                            && host.clock().nanoTime() - beganNanos >= TIME_FOR_COMMANDS.toNanos();
            if (!gate.isOpen() && mayAsk && !hasBegun()) {
                askModel();
            }
            if (!gate.isOpen() && hasBegun()) {
                takeSettings.run();
                gate.waitsFor = Optional.empty();
                host.live().refresh(); // it registers now
            }
            if (gate.isOpen() && host.isMaster() && table.isUnused()) { // its topics may be deleted
                journal.change(() -> List.of(table.entry(model)));
            }
        } catch (IOException | RuntimeException e) { // another process may answer anything
            if (!gate.isOpen() && waitBecause(": " + e.getMessage())) {
                log.warn("{}", gate.waitsFor.orElseThrow());
            }
        } finally {
            isBusy.set(false);
        }
    }

    private void askModel() throws IOException {
        var calls = new BrokerCalls(host.client(), TIMEOUT, host.clock());
        String master =
                new GroupMembers(host.identity(), host.nameServers(), host.client(), host.clock())
                        .ask(model)
                        .master()
                        .orElseThrow(() -> new IOException("that set has no master"))
                        .address();
        SiteStatus status =
                WireJson.read(calls.body(master, RequestCode.GET_SITE_STATUS), SiteStatus.class);
        if (host.isMaster() && !status.isStandby()) {
            List<StateEntry> entries = new ArrayList<>(fetch(calls, master));
            entries.add(table.entry(model));
            journal.change(() -> entries);
            log.info("took over the users, groups and settings of another set model={}", model);
        } else if (host.isMaster()) {
            if (status.lastSwitch().equals(SiteSwitch.NONE)) {
                throw new IOException("that set is a standby, so give this node its standbyOf");
            }
            if (site.replace(status.lastSwitch())) {
                sites.resign();
            }
        } else if (!status.isStandby() && follower.followed().isEmpty()) {
            sites.promote(
                    SiteSwitch.to(
                            SiteSwitch.Step.TAKEN_OVER,
                            site.name(),
                            host.nameServers(),
                            site.otherNameServers()));
        }
    }

    private static List<StateEntry> fetch(BrokerCalls calls, String master) throws IOException {
        CommandHeader asked =
                out -> {
                    out.put("withTables", true);
                    out.put(FIELD, true);
                };
        return StateTransfer.fetch(calls, master, asked)
                .orElseThrow(() -> new IOException("'" + master + "' has no journal"))
                .member(ENTRIES)
                .asArray()
                .toObjects(Seeding::read);
    }

    /** The model's answer. */
    static JsonBody document(List<StateEntry> entries) {
        List<JsonBody> all = entries.stream().map(Seeding::json).toList();
        return out -> out.beginObject().objects(ENTRIES, all).endObject();
    }

    private static JsonBody json(StateEntry entry) {
        return out ->
                out.beginObject()
                        .member("table", entry.table())
                        .member("key", entry.key())
                        .member("value", new String(entry.value(), StandardCharsets.UTF_8))
                        .endObject();
    }

    private static StateEntry read(JsonObject in) {
        return new StateEntry(
                in.requireString("table"),
                in.requireString("key"),
                in.requireString("value").getBytes(StandardCharsets.UTF_8));
    }
}
