package io.apogeemq.admin.output.message;

import io.apogeemq.admin.output.TextTable;
import io.apogeemq.admin.output.TimeText;
import io.apogeemq.client.admin.LocatedMessage;
import io.apogeemq.client.compress.BodyCodec;
import io.apogeemq.client.trace.TraceRecord;
import io.apogeemq.client.trace.TraceRecord.Consumed;
import io.apogeemq.client.trace.TraceRecord.Delivered;
import io.apogeemq.client.trace.TraceRecord.Sent;
import io.apogeemq.client.trace.TraceRecord.TransactionEnded;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.remoting.json.JsonBody;
import io.apogeemq.remoting.json.JsonOut;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * What clients did with one message: attempts to send it, ends of its transaction, and deliveries.
 *
 * <p>The text has the columns of RocketMQ's tool, and a table of its own for transactions.
 *
 * <p>Threads: confined to one.
 */
public final class MessageTrace {
    private static final Comparator<Entry> BY_TIME =
            Comparator.comparingLong(it -> it.step().timeMillis());

    private final String messageId;
    private final List<Send> sends = new ArrayList<>();
    private final List<TransactionEnd> transactionEnds = new ArrayList<>();
    private final Map<String, Delivery> deliveries = new HashMap<>(); // by call id

    private MessageTrace(String messageId) {
        this.messageId = messageId;
    }

    /** What these messages of a trace topic say about the message with a producer-assigned id. */
    public static MessageTrace of(String messageId, List<LocatedMessage> written) {
        var trace = new MessageTrace(messageId);
        for (LocatedMessage located : written) {
            MessageExt message = located.message();
            byte[] body =
                    BodyCodec.plainBody(
                            message.sysFlag(), message.body(), BodyCodec.DEFAULT_MAX_BYTES);
            String clientHost = message.bornHost().getAddress().getHostAddress();
            TraceRecord.decodeAll(body).forEach(step -> trace.add(step, clientHost));
        }
        return trace;
    }

    /**
     * Adds a record if it is about this message.
     *
     * @param clientHost address of the client that wrote it
     */
    private void add(TraceRecord step, String clientHost) {
        if (!step.isAbout(messageId)) {
            return;
        }
        if (step instanceof Sent sent) {
            sends.add(new Send(clientHost, sent));
        } else if (step instanceof TransactionEnded end) {
            transactionEnds.add(new TransactionEnd(clientHost, end));
        } else if (step instanceof Delivered begin) {
            deliveries.merge(begin.callId(), Delivery.begun(clientHost, begin), Delivery::join);
        } else if (step instanceof Consumed end) {
            deliveries.merge(end.callId(), Delivery.ended(clientHost, end), Delivery::join);
        }
    }

    /**
     * One thing that a client did.
     *
     * @param kind {@code send}, {@code transaction} or {@code delivery}
     * @param costMillis negative if unknown
     * @param status {@code success}, {@code failed} or {@code running}; of a transaction its state
     */
    public record Step(
            String kind,
            long timeMillis,
            String group,
            String clientHost,
            long costMillis,
            String status) {}

    /** All steps, by time. */
    public List<Step> steps() {
        return Stream.of(sends, transactionEnds, deliveries.values())
                .<Entry>flatMap(Collection::stream)
                .sorted(BY_TIME)
                .map(Entry::step)
                .toList();
    }

    public boolean isEmpty() {
        return sends.isEmpty() && transactionEnds.isEmpty() && deliveries.isEmpty();
    }

    /** A step with all that its trace records say. */
    private interface Entry extends JsonBody {
        Step step();

        /** The fifth column of its table. */
        Object detail();
    }

    /** An attempt to send the message. */
    private record Send(String clientHost, Sent sent) implements Entry {
        @Override
        public Step step() {
            return new Step(
                    "send",
                    sent.timeMillis(),
                    sent.group(),
                    clientHost,
                    sent.costMillis(),
                    status());
        }

        @Override
        public Object detail() {
            return sent.costMillis() + "ms";
        }

        String status() {
            return sent.success() ? "success" : "failed";
        }

        @Override
        public void write(JsonOut out) {
            out.beginObject()
                    .member("broker", sent.brokerAddress())
                    .member("clientHost", clientHost)
                    .member("costMillis", sent.costMillis())
                    .member("kind", sent.kind().name())
                    .memberUnlessEmpty("offsetMsgId", sent.offsetMessageId())
                    .member("producerGroup", sent.group())
                    .member("status", status())
                    .member("time", TimeText.iso(sent.timeMillis()))
                    .member("timestamp", sent.timeMillis())
                    .member("topic", sent.topic())
                    .endObject();
        }
    }

    /** A commit or rollback, or an answer that the outcome is not known yet. */
    private record TransactionEnd(String clientHost, TransactionEnded end) implements Entry {
        @Override
        public Step step() {
            return new Step(
                    "transaction", end.timeMillis(), end.group(), clientHost, -1, end.state());
        }

        @Override
        public Object detail() {
            return end.afterCheck();
        }

        @Override
        public void write(JsonOut out) {
            out.beginObject()
                    .member("afterCheck", end.afterCheck())
                    .member("clientHost", clientHost)
                    .member("producerGroup", end.group())
                    .member("state", end.state())
                    .member("time", TimeText.iso(end.timeMillis()))
                    .member("timestamp", end.timeMillis())
                    .endObject();
        }
    }

    /**
     * A call of a listener.
     *
     * @param costMillis negative until the end is known
     * @param result of the listener; {@code RUNNING} until the end is known: it still runs, its
     *     program has died, or the record was lost
     */
    private record Delivery(
            String clientHost,
            String group,
            long timeMillis,
            long costMillis,
            int reconsumeTimes,
            String result)
            implements Entry {
        private static final String RUNNING = "RUNNING";

        static Delivery begun(String clientHost, Delivered begin) {
            return new Delivery(
                    clientHost,
                    begin.group(),
                    begin.timeMillis(),
                    -1,
                    begin.reconsumeTimes(),
                    RUNNING);
        }

        static Delivery ended(String clientHost, Consumed end) {
            return new Delivery(
                    clientHost,
                    end.group(),
                    end.timeMillis() - end.costMillis(),
                    end.costMillis(),
                    0,
                    end.result().name());
        }

        /** The beginning and the end, in any order. */
        Delivery join(Delivery other) {
            Delivery begin = isRunning() ? this : other;
            Delivery end = isRunning() ? other : this;
            return new Delivery(
                    begin.clientHost,
                    begin.group,
                    begin.timeMillis,
                    end.costMillis,
                    begin.reconsumeTimes,
                    end.result);
        }

        private boolean isRunning() {
            return result.equals(RUNNING);
        }

        String status() {
            if (isRunning()) {
                return "running";
            }
            return result.equals(TraceRecord.Result.SUCCESS.name()) ? "success" : "failed";
        }

        @Override
        public Step step() {
            return new Step("delivery", timeMillis, group, clientHost, costMillis, status());
        }

        @Override
        public Object detail() {
            return isRunning() ? "-" : costMillis + "ms";
        }

        @Override
        public void write(JsonOut out) {
            out.beginObject().member("clientHost", clientHost).member("consumerGroup", group);
            if (!isRunning()) {
                out.member("costMillis", costMillis);
            }
            out.member("reconsumeTimes", reconsumeTimes)
                    .member("result", result)
                    .member("status", status())
                    .member("time", TimeText.iso(timeMillis))
                    .member("timestamp", timeMillis)
                    .endObject();
        }
    }

    private static List<Entry> byTime(Collection<? extends Entry> entries) {
        return List.copyOf(entries.stream().sorted(BY_TIME).toList());
    }

    public void writeMembers(JsonOut out) {
        out.objects("deliveries", byTime(deliveries.values()))
                .member("msgId", messageId)
                .objects("sends", byTime(sends))
                .objects("transactionEnds", byTime(transactionEnds));
    }

    public void print(PrintStream out) {
        print(out, "Pub", sends, "#ProducerGroup", "#SendTime", "#CostTimes", "#Status");
        print(out, "End", transactionEnds, "#ProducerGroup", "#EndTime", "#AfterCheck", "#State");
        print(
                out,
                "Sub",
                deliveries.values(),
                "#ConsumerGroup",
                "#ConsumerTime",
                "#CostTimes",
                "#Status");
    }

    /** @param heads of the columns for the group, the time, the detail and the status */
    private static void print(
            PrintStream out, String type, Collection<? extends Entry> entries, String... heads) {
        if (entries.isEmpty()) {
            return;
        }
        TextTable.of(byTime(entries))
                .column("#Type", 10, it -> type)
                .column(heads[0], 20, it -> it.step().group())
                .column("#ClientHost", 20, it -> it.step().clientHost())
                .column(heads[1], 20, it -> TimeText.seconds(it.step().timeMillis()))
                .column(heads[2], 10, Entry::detail)
                .column(heads[3], 10, it -> it.step().status())
                .print(out);
        out.println();
    }
}
