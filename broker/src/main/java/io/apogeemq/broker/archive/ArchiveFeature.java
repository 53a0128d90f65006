package io.apogeemq.broker.archive;

import static io.apogeemq.broker.feature.Roles.MASTER;
import static io.apogeemq.broker.feature.RunsOn.ADMIN;
import static io.apogeemq.remoting.code.RequestCode.CHANGE_ARCHIVE;
import static io.apogeemq.remoting.code.RequestCode.GET_ARCHIVE_STATUS;

import io.apogeemq.broker.config.ArchiveKeys;
import io.apogeemq.broker.core.Core;
import io.apogeemq.broker.feature.FeatureHost;
import io.apogeemq.broker.feature.Lasting;
import io.apogeemq.common.concurrent.Loop;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.remoting.access.Permission;
import io.apogeemq.remoting.protocol.admin.ArchiveStatus;
import io.apogeemq.remoting.protocol.admin.StatusKeys;
import io.apogeemq.remoting.protocol.replica.SiteSwitch;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.archive.ArchiveLocation;
import io.apogeemq.store.archive.ObjectName;
import io.apogeemq.store.archive.ObjectReader;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** The archive of a broker. A master writes it; masters and slaves know its objects, and can read them. */
public final class ArchiveFeature {

    /**
     * What a master's archive holds and lacks.
     *
     * @param waitingMillis age of the oldest message that is not archived yet
     * @param skippedMessages those that could not be archived in this term
     */
    public record Figures(
            long objects,
            long bytes,
            long waitingMessages,
            long waitingMillis,
            long bytesWritten,
            long skippedMessages,
            long foreignObjects) {}

    private static final Lasting<ChainTable> CHAINS = new Lasting<>();
    private static final Lasting<ForeignTable> FOREIGN = new Lasting<>();
    private static final int TOPICS_SHOWN = 10;

    private final FeatureHost host;
    private final Archive archive;
    private final Unarchived unarchived;
    private final Optional<ArchiveWriter> writer;
    private final ForeignObjects foreign;
    private final MissingObjects missing;
    private final MissedObjects missed;

    /**
     * @param isForced whether this term begins with the forced promotion of a standby
     * @param isIncomplete whether the store is new, or was cut, and has not caught up since
     */
    public ArchiveFeature(
            Core core,
            Supplier<SiteSwitch> lastSwitch,
            boolean isForced,
            BooleanSupplier isIncomplete) {
        host = core.host();
        MessageStore store = host.store();
        ArchiveLocation location = ArchiveKeys.location(host.live().values());
        ChainTable chains =
                CHAINS.in(
                        host,
                        () ->
                                ChainTable.open(
                                        core.state().journal(),
                                        core.topics().configs(),
                                        !location.place().isEmpty()));
        core.holds(chains.name())
                .deletedWithTopic(topic -> chains.entriesForDeleted(topic, host.clock().millis()));
        ForeignTable foreignTable =
                FOREIGN.in(host, () -> core.state().journal().open(new ForeignTable()));
        core.holds(foreignTable.name()).nothing("its rows belong to objects that no topic has");
        String prefix =
                ObjectName.prefixOf(host.identity().clusterName(), host.identity().brokerName());
        var objects = new DetachedStore(location, host.clock());
        var takeovers = new Takeovers(objects, prefix, lastSwitch, host.clock());
        archive = new Archive(location.place(), prefix, chains, foreignTable, objects, takeovers);
        unarchived = new Unarchived(host, core.topics().configs(), archive);
        var removals = new Removals(core, archive);
        writer =
                isConfigured()
                        ? host.onMaster(
                                () -> new ArchiveWriter(core, archive, unarchived, removals))
                        : Optional.empty();
        foreign =
                new ForeignObjects(archive, () -> writer.map(ArchiveWriter::uploading).orElse(""));
        missing = new MissingObjects(host, archive);
        var upkeep = new Upkeep(core, archive, unarchived, foreign, missing, removals);

        store.keepNumbering(topic -> chains.ofTopic(topic).isPresent());
        if (host.isMaster() && !chains.isUnused()) {
            ArchiveAdmin.raiseNumbering(store, chains.all());
        }
        missed = new MissedObjects(core, archive, unarchived, foreign, isIncomplete);
        if (isForced && missed.mayExist()) {
            host.onStart(missed::adopt);
        }
        writer.ifPresent(it -> loop("archive", it::turn, "nothing is archived any more"));
        if (isConfigured()) {
            Loop loop = loop("archive-upkeep", upkeep::turn, "archived messages no longer expire");
            store.retention().checkBeforeDeleting(below -> upkeep.surveyNow(below, loop::wake));
        }
        host.onStop("archive's calls", archive.objects); // first, so that no loop waits for one
        var hold =
                new ArchiveHold(
                        host,
                        unarchived,
                        missing,
                        () -> writer.map(ArchiveWriter::isStuck).orElse(true));
        store.retention().holds().add(ArchiveHold.NAME, hold::oldestNeeded);

        var admin = new ArchiveAdmin(core, archive, unarchived, foreign, missing, upkeep);
        host.serve(GET_ARCHIVE_STATUS, admin::status, ArchiveAdmin.STATUS, ADMIN, MASTER);
        host.serve(CHANGE_ARCHIVE, admin::change, Permission.SUPER_USER, ADMIN, MASTER);
        core.stats().addStatusRows(this::statusRows);
    }

    private Loop loop(String name, Loop.Turn turn, String consequence) {
        Loop loop = host.loop(name, turn, consequence);
        host.onStart(loop::start);
        host.onStop(name, loop);
        return loop;
    }

    /** Whether {@code archiveLocation} is set. */
    public boolean isConfigured() {
        return !archive.place.isEmpty();
    }

    /** Its calls fail if there is no archive, and at once when the role ends. */
    public ObjectReader reader() {
        return archive.reader;
    }

    /** Fails the calls that wait, and all later ones. */
    public void endCalls() {
        archive.objects.close();
    }

    /** The objects of a topic that exists. Hot: one lookup, no lock. */
    public Optional<Chain> chain(String topic) {
        return archive.chains.ofTopic(topic);
    }

    /** In this term. */
    public long bytesRead() {
        return archive.objects.bytesRead();
    }

    /** Whether the broker has an archive, or has had one. */
    public boolean isUsed() {
        return isConfigured() || !archive.chains.isUnused();
    }

    /** What keeps the archive from working; usually empty. */
    public List<String> problems() {
        return archive.allProblems();
    }

    /** Whether a standby may have missed objects, and can't reach the archive to adopt them. Waits for the archive. */
    public boolean mayLackArchived() {
        try {
            if (missed.mayExist()) {
                archive.objects.check();
            }
            return false;
        } catch (IOException e) {
            return true;
        }
    }

    /** May read queue files. */
    public Figures figures() {
        List<Chain> chains = archive.chains.all();
        List<Unarchived.Waiting> waiting = unarchived.all();
        long now = host.clock().millis();
        return new Figures(
                chains.stream().mapToLong(it -> it.end() - it.first()).sum(),
                chains.stream().mapToLong(it -> it.objects().bytes()).sum(),
                waiting.stream().mapToLong(Unarchived.Waiting::messages).sum(),
                waiting.stream()
                        .mapToLong(it -> it.oldest().storeTimestamp())
                        .filter(it -> it > 0)
                        .map(it -> Math.max(0, now - it))
                        .max()
                        .orElse(0),
                writer.map(ArchiveWriter::bytesWritten).orElse(0L),
                writer.map(ArchiveWriter::skippedMessages).orElse(0L),
                foreign.found().stream().mapToLong(ArchiveStatus.Foreign::objects).sum());
    }

    private Map<String, String> statusRows() {
        if (!isUsed()) {
            return Map.of();
        }
        return Map.of(
                StatusKeys.ARCHIVE_PROBLEM,
                String.join("; ", problems()),
                "apogee.archiveUploading",
                writer.map(ArchiveWriter::uploading).orElse(""),
                StatusKeys.ARCHIVE_MOSTLY_EXPIRED,
                archive.chains.all().stream()
                        .filter(it -> host.isMaster() && it.hasMostlyExpired())
                        .map(Chain::topic)
                        .limit(TOPICS_SHOWN)
                        .collect(Collectors.joining(", ")),
                StatusKeys.ARCHIVE_RESCUED_MESSAGES,
                Long.toString(missing.rescuedMessages()),
                StatusKeys.ARCHIVE_RESTORED,
                Boolean.toString(archive.chains.isRestored()),
                StatusKeys.ARCHIVE_SKIPPED_MESSAGES,
                writer.map(ArchiveWriter::skippedMessages).orElse(0L).toString(),
                StatusKeys.ARCHIVE_FOREIGN_MESSAGES,
                foreign.messages(),
                StatusKeys.ARCHIVE_FOREIGN_OBJECTS,
                Long.toString(
                        foreign.found().stream().mapToLong(ArchiveStatus.Foreign::objects).sum()));
    }

    /** Whether the archive keeps a topic's messages, or their log files until it has them. */
    public boolean isArchived(TopicConfig topic) {
        return unarchived.isArchived(topic);
    }
}
