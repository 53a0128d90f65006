package io.apogeemq.client.admin;

import io.apogeemq.client.error.BrokerRefusedException;
import io.apogeemq.common.group.GroupName;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.message.MessageId;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.protocol.admin.ResumeCheckHalfMessageRequestHeader;
import io.apogeemq.remoting.protocol.transaction.ListTransactionsRequestHeader;
import io.apogeemq.remoting.protocol.transaction.OpenTransaction;
import io.apogeemq.remoting.protocol.transaction.OpenTransactionList;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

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
                        "the request for the open transactions of broker '" + brokerAddress + "'",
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

    /**
     * Resumes all transactions of a producer group that a master has given up, and that are not resumed yet.
     *
     * @param onResumed runs for each of them
     */
    public void resumeAll(String brokerAddress, String producerGroup, Runnable onResumed) {
        Predicate<MessageExt> resume =
                it -> {
                    if (it.property(PropertyKeys.PRODUCER_GROUP).equals(Optional.of(producerGroup))
                            && isResumedNow(brokerAddress, it.offsetMsgId())) {
                        onResumed.run();
                    }
                    return true;
                };
        var contents = new BrokerContents(calls, brokerAddress);
        for (var queue : contents.queues(TopicName.TRANSACTION_CHECK_EXHAUSTED).entrySet()) {
            var range = queue.getValue();
            new TopicReader(calls, queue.getKey(), GroupName.TOOLS_CONSUMER, brokerAddress)
                    .read(queue.getKey(), range.minOffset(), range.maxOffset(), resume);
        }
    }

    private boolean isResumedNow(String brokerAddress, String offsetMsgId) {
        try {
            resume(brokerAddress, offsetMsgId);
            return true;
        } catch (BrokerRefusedException e) {
            if (e.remark().contains(ResumeCheckHalfMessageRequestHeader.ALREADY_RESUMED)) {
                return false;
            }
            throw e;
        }
    }
}
