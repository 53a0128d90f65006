package io.apogeemq.remoting.protocol.backup;

import io.apogeemq.common.io.Crc;
import io.apogeemq.remoting.command.BoundHeader;

/**
 * Header of the replies to a {@link BackupRangeRequestHeader}. It describes the body, which is the first part of the range. For MARK_BACKUP_LOG it describes the last record up to the end of the range, and is all zeros if there is none.
 *
 * @param to where these bytes end
 * @param crc32 of these bytes
 */
public record BackupRangeResponseHeader(long to, int crc32) implements BoundHeader {

    /** For a body that begins at an offset. */
    public static BackupRangeResponseHeader of(long from, byte[] body) {
        return new BackupRangeResponseHeader(from + body.length, Crc.of(body));
    }
}
