package io.apogeemq.broker.storage.backup;

import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.backup.BackupRangeRequestHeader;
import io.apogeemq.remoting.protocol.backup.BackupRangeResponseHeader;
import io.apogeemq.remoting.protocol.backup.BackupTables;
import io.apogeemq.remoting.protocol.backup.BeginBackupResponseHeader;
import io.apogeemq.remoting.protocol.replica.ReplicaTables;
import io.apogeemq.remoting.server.Reply;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.file.MappedSlice;
import io.apogeemq.store.replica.RecordMark;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;
import java.util.zip.GZIPOutputStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves backups. BEGIN_BACKUP (30030) opens a session: the tables of one moment, and the log up to there. READ_BACKUP_TABLES (30031) and READ_BACKUP_LOG (30032) return them in parts. MARK_BACKUP_LOG (30033) identifies a record, so that the tool can tell what it has already.
 *
 * <p>Sessions end with the master's term, because another term may have other records at the same offsets. They don't hold back retention.
 *
 * <p>Threads: the admin executor.
 */
public final class BackupProcessor {

    private static final Logger log = LoggerFactory.getLogger(BackupProcessor.class);

    private static final int MAX_SESSIONS = 4;
    private static final int PART_BYTES = 1 << 20;
    private static final int REPAIR_PAUSES = 200; // two seconds
    private static final Duration CONFIRM_TIMEOUT = Duration.ofSeconds(20);

    private record Session(long id, long logEnd, byte[] tables) {}

    private final MessageStore store;
    private final Supplier<BackupTables> tables;
    private final Deque<Session> sessions = new ArrayDeque<>(); // last used first; guarded by this

    /** @param tables all tables, with the next offset of every queue */
    public BackupProcessor(MessageStore store, Supplier<BackupTables> tables) {
        this.store = store;
        this.tables = tables;
    }

    /** Handles BEGIN_BACKUP. Answers when all that the tables count is confirmed. */
    public void begin(RemotingCommand request, Reply reply) {
        if (store.hasUnconfirmedTail()) {
            refuseUnconfirmed(reply);
            return;
        }
        BackupTables all = tables.get();
        ReplicaTables now = all.core();
        long millis = store.now();
        Session session =
                new Session(ThreadLocalRandom.current().nextLong(), now.logEnd(), compressed(all));
        var header =
                new BeginBackupResponseHeader(
                        session.id,
                        millis,
                        now.logStart(),
                        now.logEnd(),
                        store.replicaLog().fileBytes(),
                        session.tables.length);
        log.info(
                "backup begins logEnd={} peer={}",
                now.logEnd(),
                reply.connection().remoteAddress());
        store.confirmed()
                .reach(now.logEnd(), CONFIRM_TIMEOUT)
                .whenComplete(
                        (done, failure) -> {
                            if (failure == null) {
                                add(session);
                                reply.succeed(header);
                            } else {
                                refuseUnconfirmed(reply);
                            }
                        });
    }

    /** Handles READ_BACKUP_TABLES. */
    public void readTables(RemotingCommand request, Reply reply) {
        var range = request.fields().as(BackupRangeRequestHeader.class);
        byte[] all = session(range).tables;
        requireWithin(range, all.length);
        int from = Math.toIntExact(range.from());
        answer(reply, from, Arrays.copyOfRange(all, from, from + partBytes(range)));
    }

    /** Handles READ_BACKUP_LOG. */
    public void readLog(RemotingCommand request, Reply reply) {
        var range = request.fields().as(BackupRangeRequestHeader.class);
        requireWithin(range, session(range).logEnd);
        awaitRepair(range.from(), range.from() + partBytes(range) - 1);
        try (MappedSlice slice =
                store.replicaLog()
                        .slice(range.from(), partBytes(range))
                        .orElseThrow(() -> missing(range.from()))) {
            store.load(slice);
            byte[] part =
                    new byte[slice.length()]; // copied here, so no io thread waits for the disk
            slice.buffer().get(0, part);
            answer(reply, range.from(), part);
        }
    }

    /** A backup with damage is better than none, so this waits only briefly. */
    private void awaitRepair(long from, long to) {
        for (int i = 0; i < REPAIR_PAUSES && store.repairs().isRepairing(from, to); i++) {
            store.repairs().pause();
        }
    }

    /** Handles MARK_BACKUP_LOG. */
    public void markLog(RemotingCommand request, Reply reply) {
        var range = request.fields().as(BackupRangeRequestHeader.class);
        requireWithin(range, session(range).logEnd);
        RecordMark last = store.replicaLog().lastRecord(range.to()).orElse(new RecordMark(0, 0, 0));
        if (range.from() < store.replicaLog().firstOffset()) {
            throw missing(range.from());
        }
        reply.succeed(new BackupRangeResponseHeader(last.endOffset(), last.crc32()));
    }

    private static void refuseUnconfirmed(Reply reply) {
        reply.fail(
                ResponseCode.SERVICE_NOT_AVAILABLE,
                "the end of the log is not confirmed yet; check the slaves with haStatus and try again");
    }

    private static byte[] compressed(BackupTables tables) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (OutputStream out = new GZIPOutputStream(bytes)) {
            out.write(tables.toJson());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    private synchronized void add(Session session) {
        sessions.addFirst(session);
        if (sessions.size() > MAX_SESSIONS) {
            sessions.removeLast();
        }
    }

    private synchronized Session session(BackupRangeRequestHeader range) {
        for (Session session : sessions) {
            if (session.id == range.session()) {
                sessions.remove(session);
                sessions.addFirst(session);
                return session;
            }
        }
        throw RequestRefused.unavailable(
                "the broker has restarted or changed its role during the backup, or more than "
                        + MAX_SESSIONS
                        + " backups run at once");
    }

    private static void requireWithin(BackupRangeRequestHeader range, long end) {
        if (range.from() < 0 || range.to() <= range.from() || range.to() > end) {
            throw RequestRefused.invalid(
                    "the range from '"
                            + range.from()
                            + "' to '"
                            + range.to()
                            + "' must have bytes and lie between 0 and "
                            + end);
        }
    }

    private static int partBytes(BackupRangeRequestHeader range) {
        return Math.toIntExact(Math.min(PART_BYTES, range.to() - range.from()));
    }

    private RequestRefused missing(long physicalOffset) {
        return physicalOffset < store.replicaLog().firstOffset()
                ? new RequestRefused(
                        ResponseCode.PULL_OFFSET_MOVED,
                        "the log at offset '" + physicalOffset + "' has expired")
                : new RequestRefused(
                        ResponseCode.SYSTEM_ERROR,
                        "the log has no file at offset '" + physicalOffset + "'; run storeVerify");
    }

    private static void answer(Reply reply, long from, byte[] part) {
        reply.succeed(BackupRangeResponseHeader.of(from, part), part);
    }
}
