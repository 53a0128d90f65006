package io.apogeemq.broker.storage;

import static java.util.Objects.requireNonNull;

import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.server.Reply;
import io.apogeemq.store.retention.RetentionTask;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes files on request, whatever the hour: expired log files (329), and queue files whose
 * messages are gone (306). The answer confirms the start.
 *
 * <p>Threads: any; a thread of the store deletes the files.
 */
final class RetentionAdmin {
    private static final Logger log = LoggerFactory.getLogger(RetentionAdmin.class);

    private final RetentionTask retention;

    RetentionAdmin(RetentionTask retention) {
        this.retention = requireNonNull(retention, "retention");
    }

    /** Handles DELETE_EXPIRED_COMMITLOG (329). */
    void deleteExpiredLog(RemotingCommand request, Reply reply) {
        retention.requestExpired();
        log.info(
                "deleting expired log files on request peer={}",
                reply.connection().remoteAddress());
        reply.succeed();
    }

    /** Handles CLEAN_EXPIRED_CONSUMEQUEUE (306). */
    void cleanQueues(RemotingCommand request, Reply reply) {
        retention.requestDerived();
        log.info(
                "deleting queue files without messages on request peer={}",
                reply.connection().remoteAddress());
        reply.succeed();
    }
}
