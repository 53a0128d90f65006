package io.apogeemq.broker.transaction;

import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.transaction.CheckTransactionStateRequestHeader;
import io.apogeemq.remoting.transport.Connection;

/**
 * One CHECK_TRANSACTION_STATE (39) on its way to a producer.
 *
 * <p>The connection of an answer does not tell who was asked: Apache's clients answer at the broker's IP address, which
 * is a second connection if their route has a host name. So the question settles whether a rollback counts. Its id says
 * that, also to a later master. For clients that don't repeat the id, the table knows it of the last question.
 *
 * <p>Threads: any.
 */
final class CheckQuestion {
    private final CheckTransactionStateRequestHeader header;
    private final byte[] body;
    private final HalfMessages halves;

    CheckQuestion(CheckTransactionStateRequestHeader header, byte[] body, HalfMessages halves) {
        this.header = header;
        this.body = body;
        this.halves = halves;
    }

    CheckTransactionStateRequestHeader header(boolean isCommitOnly) {
        return isCommitOnly ? header.commitOnly() : header;
    }

    byte[] body() {
        return body;
    }

    void noteAsked(boolean isCommitOnly) {
        halves.setCommitOnly(header.tranStateTableOffset(), isCommitOnly);
    }

    void ask(Connection producer, boolean isCommitOnly) {
        noteAsked(isCommitOnly);
        producer.oneway(
                RemotingCommand.request(
                        RequestCode.CHECK_TRANSACTION_STATE, header(isCommitOnly), body));
    }
}
