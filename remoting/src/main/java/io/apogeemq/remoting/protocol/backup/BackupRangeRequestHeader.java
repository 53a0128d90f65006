package io.apogeemq.remoting.protocol.backup;

import io.apogeemq.remoting.command.BoundHeader;

/**
 * Header of READ_BACKUP_TABLES (30031), READ_BACKUP_LOG (30032) and MARK_BACKUP_LOG (30033): a range of bytes.
 *
 * @param to exclusive
 */
public record BackupRangeRequestHeader(long session, long from, long to) implements BoundHeader {}
