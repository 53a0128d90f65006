package io.apogeemq.broker.archive;

import static io.apogeemq.common.access.Action.GET;

import io.apogeemq.broker.config.ArchiveKeys;
import io.apogeemq.broker.core.Core;
import io.apogeemq.broker.state.Confirmations;
import io.apogeemq.broker.state.StateEntry;
import io.apogeemq.broker.state.StateJournal;
import io.apogeemq.remoting.access.Permission;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.admin.ArchiveChangeHeader;
import io.apogeemq.remoting.protocol.admin.ArchiveStatus;
import io.apogeemq.remoting.server.Reply;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.archive.DamagedObject;
import io.apogeemq.store.replica.NextOffset;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * GET_ARCHIVE_STATUS and CHANGE_ARCHIVE, on a master.
 *
 * <p>Threads: the admin executor. One request at a time uses the archive, so one that hangs leaves the other threads free.
 */
final class ArchiveAdmin {

    static final Permission STATUS = Permission.cluster(GET);

    private static final Logger log = LoggerFactory.getLogger(ArchiveAdmin.class);
    private static final long LOCK_SECONDS = 2;

    private final Core core;
    private final StateJournal journal;
    private final Archive archive;
    private final Unarchived unarchived;
    private final ForeignObjects foreign;
    private final MissingObjects missing;
    private final Upkeep upkeep;

    ArchiveAdmin(
            Core core,
            Archive archive,
            Unarchived unarchived,
            ForeignObjects foreign,
            MissingObjects missing,
            Upkeep upkeep) {
        this.core = core;
        this.journal = core.state().journal();
        this.archive = archive;
        this.unarchived = unarchived;
        this.foreign = foreign;
        this.missing = missing;
        this.upkeep = upkeep;
    }

    void status(RemotingCommand request, Reply reply) {
        List<String> problems = new ArrayList<>();
        if (archive.problems.all().isEmpty() && !archive.place.isEmpty() && tryLock()) {
            try {
                upkeep.survey();
            } catch (IOException | RequestRefused e) {
                problems.add(Problems.describe(e));
            } finally {
                upkeep.lock.unlock();
            }
        }
        problems.addAll(archive.allProblems());
        Map<String, Long> waiting = new TreeMap<>();
        unarchived.topics().keySet().forEach(topic -> waiting.put(topic, 0L));
        unarchived.all().forEach(it -> waiting.put(it.topic(), it.messages()));
        long delay = core.host().live().values().duration(ArchiveKeys.DELETE_DELAY).toMillis();
        List<ArchiveStatus.Topic> topics = new ArrayList<>();
        for (Chain chain : archive.chains.all()) {
            Long messages = chain.isDeleted() ? null : waiting.remove(chain.topic());
            topics.add(
                    new ArchiveStatus.Topic(
                            chain.topic(),
                            chain.folder(),
                            chain.end() - chain.first(),
                            chain.objects().bytes(),
                            chain.lastStoreTimestamp(),
                            messages == null ? 0 : messages,
                            chain.deletedMillis(),
                            chain.unwantedObjects(),
                            chain.unwantedObjects() == 0
                                    ? 0
                                    : Math.max(0, delay - chain.deletions().longestMillis())));
        }
        waiting.forEach(
                (topic, messages) ->
                        topics.add(new ArchiveStatus.Topic(topic, "", 0, 0, 0, messages, 0)));
        reply.succeedWith(
                new ArchiveStatus(
                        archive.place,
                        archive.chains.isRestored(),
                        problems,
                        topics,
                        foreign.found(),
                        upkeep.removals.status()));
    }

    private boolean tryLock() {
        try {
            return upkeep.lock.tryLock(LOCK_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    void change(RemotingCommand request, Reply reply) {
        var header = request.fields().as(ArchiveChangeHeader.class);
        core.state().confirmations().requireReplicas();
        if (!tryLock()) {
            throw RequestRefused.busy(
                    "nothing was changed: the archive is slow or busy, try again");
        }
        boolean isChanged = true;
        try {
            switch (header.action()) {
                case ArchiveChangeHeader.ADOPT -> adopt(ownFolder(header.folder()));
                case ArchiveChangeHeader.REMOVE -> remove(ownFolder(header.folder()));
                case ArchiveChangeHeader.FORGET -> isChanged = forget(header.folder());
                case ArchiveChangeHeader.RELEASE -> release();
                default ->
                        throw RequestRefused.invalid(
                                "action '"
                                        + header.action()
                                        + "' must be adopt, remove, forget or release");
            }
        } catch (IOException | UncheckedIOException e) {
            throw new RequestRefused(ResponseCode.SYSTEM_ERROR, Problems.describe(e));
        } finally {
            upkeep.lock.unlock();
        }
        upkeep.surveySoon();
        if (!isChanged) { // an earlier request may still lack its confirmation
            byte[] body = ArchiveChangeHeader.UNCHANGED.getBytes(StandardCharsets.UTF_8);
            Confirmations.answer(core.state().confirmations().confirm(), reply, body);
            return;
        }
        log.info(
                "archive changed on request action={} folder={} peer={}",
                header.action(),
                header.folder(),
                reply.connection().remoteAddress());
        core.topics().answerWhenRegistered(reply);
    }

    /** Other brokers share the place, and their objects are none of this one's business. */
    private String ownFolder(String folder) {
        String path = folder + '/';
        if (!path.startsWith(archive.prefix)
                || path.contains("//")
                || path.contains("/../")
                || path.contains("/./")) {
            throw RequestRefused.invalid(
                    "folder '"
                            + folder
                            + "' must be below '"
                            + archive.prefix
                            + "', as 'mqadmin archiveStatus' prints it");
        }
        return folder;
    }

    private void adopt(String folder) throws IOException {
        Adoption found =
                Adoption.of(archive, folder)
                        .orElseThrow(
                                () ->
                                        RequestRefused.invalid(
                                                "folder '" + folder + "' has no objects"));
        if (upkeep.salvage.fitsTopic(found)) {
            upkeep.removals.revoke(folder + '/');
            upkeep.salvage.adopt(found);
            return;
        }
        Chain chain = found.chain();
        journal.change(
                () -> {
                    requireNoTopic(chain);
                    List<StateEntry> entries =
                            new ArrayList<>(core.topics().entriesForCreating(found.topic()));
                    entries.add(ChainTable.entry(chain));
                    raiseNumbering(core.host().store(), List.of(chain));
                    core.offsets().reuseOffsets(chain.topic(), chain.offsets().next());
                    return entries;
                });
        upkeep.removals.revoke(folder + '/');
    }

    /** Its messages would have the offsets of archived ones. */
    private void requireNoTopic(Chain chain) {
        if (core.topics().configs().find(chain.topic()).isPresent()
                || archive.chains
                        .ofTopic(chain.topic())
                        .filter(it -> !it.folder().equals(chain.folder()))
                        .isPresent()) {
            throw RequestRefused.invalid(
                    "topic '"
                            + chain.topic()
                            + "' exists on this broker, and an adoption creates it: delete it first, which also erases its offsets and timers");
        }
    }

    /** New messages must get offsets behind the archived ones. */
    static void raiseNumbering(MessageStore store, List<Chain> chains) {
        List<NextOffset> offsets =
                chains.stream()
                        .filter(chain -> !chain.isDeleted())
                        .flatMap(
                                chain ->
                                        IntStream.range(0, chain.queues())
                                                .mapToObj(
                                                        id ->
                                                                new NextOffset(
                                                                        chain.topic(),
                                                                        id,
                                                                        chain.nextOffset(id))))
                        .filter(it -> store.nextOffset(it.topic(), it.queueId()) < it.offset())
                        .toList();
        try {
            store.raiseNextOffsets(offsets);
        } catch (IOException e) {
            throw new UncheckedIOException("the next offsets of archived queues can't be saved", e);
        }
    }

    private void remove(String folder) throws IOException {
        if (archive.chains.isRestored()) {
            throw RequestRefused.invalid(
                    "this store was restored from a backup, and deletes nothing before 'mqadmin archiveRelease'");
        }
        if (!journal.isFinal(0)) { // a master that may be deposed can't know which objects count
            throw RequestRefused.unavailable(
                    "the other replicas have not confirmed this broker's log yet, try again");
        }
        archive.takeovers.requireNone();
        if (foreign.find(name -> {}).stream().noneMatch(it -> it.folder().equals(folder))) {
            throw RequestRefused.invalid("folder '" + folder + "' has no foreign objects");
        }
        List<String> names = List.copyOf(foreign.filesIn(folder));
        for (int at = 0; at < names.size(); at += Removals.BATCH) {
            upkeep.removals.add(
                    names.subList(at, Math.min(names.size(), at + Removals.BATCH)),
                    "archiveRemove");
            upkeep.removals.deleteDue(); // all of them, if there is no delay
        }
    }

    /** Returns false if nothing was lost. */
    private boolean forget(String folder) throws IOException {
        Chain chain = archive.chains.inFolder(folder).orElse(null);
        if (chain == null) {
            throw RequestRefused.invalid("no topic of this broker is archived in '" + folder + "'");
        }
        missing.forget(chain);
        return archive.chains.inFolder(folder).filter(chain::equals).isEmpty();
    }

    private void release() throws IOException {
        if (!archive.place.isEmpty()) {
            if (archive.chains.isRestored()) {
                for (Chain chain : archive.chains.all()) {
                    raiseRetention(chain);
                }
                upkeep.removals.revoke(archive.prefix); // as the original may have done
            }
            archive.takeovers.overrule();
            upkeep.noteAccess();
        }
        journal.change(archive.chains::entriesForRelease);
    }

    /** The original may have raised it after the backup. */
    private void raiseRetention(Chain chain) throws IOException {
        long millis;
        try {
            millis =
                    Adoption.of(archive, chain.folder())
                            .map(Adoption::chain)
                            .filter(it -> it.end() > chain.end())
                            .map(Chain::retentionMillis)
                            .orElse(RaisedRetentions.marked(archive, chain.folder()));
        } catch (DamagedObject e) {
            log.warn(
                    "the archive can't tell the last retention, check it topic={}",
                    chain.topic(),
                    e);
            return;
        }
        if (!chain.isDeleted() && millis > chain.retentionMillis()) {
            journal.change(
                    () ->
                            core.topics()
                                    .configs()
                                    .find(chain.topic())
                                    .map(it -> RaisedRetentions.atLeast(it, millis))
                                    .map(core.topics()::entriesForCreating)
                                    .orElse(List.of()));
        }
    }
}
