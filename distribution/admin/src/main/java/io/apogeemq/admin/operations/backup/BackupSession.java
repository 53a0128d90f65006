package io.apogeemq.admin.operations.backup;

import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.remoting.client.Response;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.backup.BackupRangeRequestHeader;
import io.apogeemq.remoting.protocol.backup.BackupRangeResponseHeader;
import io.apogeemq.remoting.protocol.backup.BeginBackupResponseHeader;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** A master's tables of one moment, and its confirmed log up to there, over the network. */
public final class BackupSession {

    /** Sends a request to the broker; the caller releases the response. */
    public interface Broker {
        RemotingCommand call(RemotingCommand request) throws IOException;
    }

    /** Retention has deleted a part of the session's log. */
    static final class Expired extends IOException {

        private static final long serialVersionUID = 1L;

        Expired(String remark) {
            super(remark);
        }
    }

    private final Broker broker;
    private final long bytesPerSecond;
    private final BeginBackupResponseHeader begun;

    BackupSession(Broker broker, long bytesPerSecond) throws IOException {
        this.broker = broker;
        this.bytesPerSecond = bytesPerSecond;
        this.begun =
                call(RequestCode.BEGIN_BACKUP, CommandHeader.EMPTY)
                        .fields()
                        .as(BeginBackupResponseHeader.class);
    }

    long millis() {
        return begun.millis();
    }

    long logStart() {
        return begun.logStart();
    }

    long logEnd() {
        return begun.logEnd();
    }

    /** End of the log file that has this offset, or of the log. */
    long fileEnd(long physicalOffset) {
        return Math.min(
                logEnd(), (physicalOffset / begun.logFileBytes() + 1) * begun.logFileBytes());
    }

    byte[] packedTables() throws IOException {
        return readAll(RequestCode.READ_BACKUP_TABLES, 0, begun.tablesBytes());
    }

    void readLog(long from, long to, BackupFolder.Sink sink) throws IOException {
        read(RequestCode.READ_BACKUP_LOG, from, to, sink);
    }

    /** End and checksum of the last record that ends at or before {@code to}. */
    BackupRangeResponseHeader lastRecord(long from, long to) throws IOException {
        return call(RequestCode.MARK_BACKUP_LOG, range(from, to))
                .fields()
                .as(BackupRangeResponseHeader.class);
    }

    boolean has(Chunk chunk) throws IOException {
        return covers(chunk.from(), chunk.to())
                && lastRecord(chunk.from(), chunk.to()).crc32() == chunk.mark();
    }

    /** None if the log lacks any of them. */
    ByteBuffer bytes(long from, int count) throws IOException {
        long to = from + count;
        return ByteBuffer.wrap(
                covers(from, to) ? readAll(RequestCode.READ_BACKUP_LOG, from, to) : new byte[0]);
    }

    private boolean covers(long from, long to) {
        return logStart() <= from && from < to && to <= logEnd();
    }

    private byte[] readAll(int code, long from, long to) throws IOException {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        read(code, from, to, (at, part) -> all.write(part));
        return all.toByteArray();
    }

    private void read(int code, long from, long to, BackupFolder.Sink sink) throws IOException {
        long at = from;
        while (at < to) {
            long beginNanos = System.nanoTime();
            Response response = call(code, range(at, to));
            var received = BackupRangeResponseHeader.of(at, response.body());
            if (received.to() == at
                    || !received.equals(response.fields().as(BackupRangeResponseHeader.class))) {
                throw new IOException(
                        "the bytes at offset '" + at + "' were damaged on the network");
            }
            sink.accept(at, response.body());
            at = received.to();
            long dueNanos =
                    beginNanos + TimeUnit.SECONDS.toNanos(response.body().length) / bytesPerSecond;
            LockSupport.parkNanos(dueNanos - System.nanoTime());
        }
    }

    private CommandHeader range(long from, long to) {
        return new BackupRangeRequestHeader(begun.session(), from, to);
    }

    private Response call(int code, CommandHeader header) throws IOException {
        Response response = Response.take(broker.call(RemotingCommand.request(code, header)));
        if (response.isUnsupported()) {
            throw new CommandFailed(
                    "this release of the broker serves no backups: stop it and copy its store");
        }
        return switch (response.code()) {
            case ResponseCode.SUCCESS -> response;
            case ResponseCode.PULL_OFFSET_MOVED -> throw new Expired(response.remark());
            default -> throw new IOException(response.remark());
        };
    }
}
