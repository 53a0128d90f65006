package io.apogeemq.remoting.protocol.backup;

import io.apogeemq.remoting.command.BoundHeader;

/**
 * Header of the reply to BEGIN_BACKUP (30030).
 *
 * @param session for all further requests; it ends when the broker stops being the master
 * @param millis the broker's time right after it read its tables
 * @param logEnd the log is confirmed up to this physical offset, and the tables count nothing beyond
 * @param tablesBytes length of the tables: the JSON of COPY_TABLES, compressed with gzip
 */
public record BeginBackupResponseHeader(
        long session, long millis, long logStart, long logEnd, int logFileBytes, int tablesBytes)
        implements BoundHeader {}
