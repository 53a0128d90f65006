package io.apogeemq.remoting.protocol.pop;

import io.apogeemq.common.error.ErrorCategory;
import io.apogeemq.common.error.MqException;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.common.message.RecordDecoder;
import io.apogeemq.remoting.command.RemotingCommand;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A message of a pop with its receipt.
 *
 * @param message under the topic that was popped, also if it is a retry. Its {@code reconsumeTimes} counts the
 *     earlier deliveries, also orderly ones. The body may be compressed
 */
public record PoppedMessage(MessageExt message, Receipt receipt) {

    /**
     * The messages of a successful answer to POP_MESSAGE, from our broker or Apache's. Does not release it.
     *
     * @param brokerName of the broker that answered
     * @throws MqException if header and records don't match, or can't be read
     */
    public static List<PoppedMessage> allOf(RemotingCommand response, String brokerName) {
        return allOf(
                PopMessageResponseHeader.read(response.fields()),
                RecordDecoder.decodeAll(response.body().nioBuffer()),
                brokerName);
    }

    /** The same for records that are decoded already. */
    public static List<PoppedMessage> allOf(
            PopMessageResponseHeader header, List<MessageExt> records, String brokerName) {
        Map<String, String> starts = entries(header.startOffsetInfo());
        Map<String, String> offsets = entries(header.msgOffsetInfo());
        Map<String, String> counts = entries(header.orderCountInfo());
        Map<Integer, Run> runs = new HashMap<>();
        List<PoppedMessage> popped = new ArrayList<>(records.size());
        try {
            for (MessageExt record : records) {
                Optional<String> inside = record.property(PropertyKeys.POP_CHECKPOINT);
                Receipt receipt =
                        inside.isPresent()
                                ? Receipt.parse(inside.get())
                                : runs.computeIfAbsent(
                                                record.queueId(),
                                                id -> new Run(id, starts, offsets))
                                        .next(header, brokerName);
                int count = counts.isEmpty() ? 0 : earlierDeliveries(receipt, counts);
                popped.add(
                        new PoppedMessage(
                                count > record.reconsumeTimes()
                                        ? record.withReconsumeTimes(count)
                                        : record,
                                receipt));
            }
        } catch (NumberFormatException | IndexOutOfBoundsException e) {
            throw new MqException(
                    ErrorCategory.FAULT,
                    "the offsets in the answer of broker '"
                            + brokerName
                            + "' don't match its messages",
                    e);
        }
        return popped;
    }

    private static int earlierDeliveries(Receipt receipt, Map<String, String> counts) {
        int mark = receipt.mark().code();
        String ofMessage =
                counts.get(mark + " qo" + receipt.queueId() + "%" + receipt.queueOffset());
        return Integer.parseInt(
                ofMessage != null
                        ? ofMessage
                        : counts.getOrDefault(mark + " " + receipt.queueId(), "0"));
    }

    /** The last word of each entry, by the words before it. */
    private static Map<String, String> entries(String info) {
        Map<String, String> values = new HashMap<>();
        for (String entry : info.split(";", -1)) {
            int space = entry.lastIndexOf(' ');
            if (space > 0) {
                values.put(entry.substring(0, space), entry.substring(space + 1));
            }
        }
        return values;
    }

    /** The offsets of the messages from one queue of the topic itself. Retries carry their receipts. */
    private static final class Run {
        private final int queueId;
        private final long start;
        private final String[] offsets;
        private int used;

        Run(int queueId, Map<String, String> starts, Map<String, String> offsetLists) {
            String key = TopicMark.ORIGINAL.code() + " " + queueId;
            this.queueId = queueId;
            this.start = Long.parseLong(starts.getOrDefault(key, ""));
            this.offsets = offsetLists.getOrDefault(key, "").split(",", -1);
        }

        Receipt next(PopMessageResponseHeader header, String brokerName) {
            return new Receipt(
                    start,
                    header.popTime(),
                    header.invisibleTime(),
                    header.reviveQid(),
                    TopicMark.ORIGINAL,
                    brokerName,
                    queueId,
                    Long.parseLong(offsets[used++]));
        }
    }
}
