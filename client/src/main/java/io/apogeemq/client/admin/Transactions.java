package io.apogeemq.client.admin;

import io.apogeemq.common.message.MessageId;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.protocol.admin.ResumeCheckHalfMessageRequestHeader;
import io.apogeemq.remoting.protocol.transaction.ListTransactionsRequestHeader;
import io.apogeemq.remoting.protocol.transaction.OpenTransaction;
import io.apogeemq.remoting.protocol.transaction.OpenTransactionList;
import java.util.ArrayList;
import java.util.List;

/** Operations on transactions. Threads and errors: see {@link AdminClient}. */
public final class Transactions {
    private final AdminCalls calls;
    private final Messages messages;

    Transactions(AdminCalls calls, Messages messages) {
        this.messages = messages;
        this.calls = calls;
    }

    /**
     * The open transactions of a broker, the oldest first.
     *
     * @param queueOffset 0, or {@code nextOffset} of the previous part
     * @param most at most 1000 are returned at a time
     */
    public OpenTransactionList open(String brokerAddress, long queueOffset, int most) {
        return calls.ask(
                        "the open transactions of broker '" + brokerAddress + "'",
                        brokerAddress,
                        RequestCode.LIST_TRANSACTIONS,
                        new ListTransactionsRequestHeader(queueOffset, most))
                .as(OpenTransactionList.class);
    }

    /** Like {@link #open}, but asks until it has {@code most} transactions, or all. */
    public OpenTransactionList oldest(String brokerAddress, long queueOffset, int most) {
        List<OpenTransaction> found = new ArrayList<>();
        long next = queueOffset;
        int open = 0;
        while (next != OpenTransactionList.END && found.size() < most) {
            OpenTransactionList part = open(brokerAddress, next, most - found.size());
            found.addAll(part.transactions());
            next = part.nextOffset();
            open = Math.max(part.open(), Math.max(open, found.size()));
        }
        return new OpenTransactionList(open, found, next);
    }

    /**
     * Opens a transaction again that the broker has given up, so that its producer is asked.
     *
     * @param offsetMsgId id of its message in TRANS_CHECK_MAX_TIME_TOPIC
     */
    public void resume(String offsetMsgId) {
        resume(messages.brokerOf(MessageId.parse(offsetMsgId)), offsetMsgId);
    }

    /** Like {@link #resume(String)}, on a master that need not be the one in the id. */
    public void resume(String brokerAddress, String offsetMsgId) {
        calls.ask(
                "the resumption of transaction '" + offsetMsgId + "'",
                brokerAddress,
                RequestCode.RESUME_CHECK_HALF_MESSAGE,
                new ResumeCheckHalfMessageRequestHeader("", offsetMsgId));
    }
}
