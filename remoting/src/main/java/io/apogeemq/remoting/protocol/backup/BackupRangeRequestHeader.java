package io.apogeemq.remoting.protocol.backup;

import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.HeaderFields;
import io.apogeemq.remoting.command.HeaderWriter;

/**
 * Header of READ_BACKUP_TABLES (30031), READ_BACKUP_LOG (30032) and MARK_BACKUP_LOG (30033): a range of bytes.
 *
 * @param to exclusive
 */
public record BackupRangeRequestHeader(long session, long from, long to) implements CommandHeader {

    public static BackupRangeRequestHeader read(HeaderFields in) {
        return new BackupRangeRequestHeader(
                in.requireLong("session"), in.requireLong("from"), in.requireLong("to"));
    }

    @Override
    public void write(HeaderWriter out) {
        out.put("session", session);
        out.put("from", from);
        out.put("to", to);
    }
}
