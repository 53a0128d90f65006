package io.apogeemq.admin.mqstore;

import io.apogeemq.admin.cli.Arguments;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.message.PackedBatch;
import io.apogeemq.common.message.RecordDecoder;
import io.apogeemq.common.message.RecordFormatException;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.store.commitlog.RecordScanner;
import java.io.PrintStream;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Selects and prints the records of a dump, as its options say. Threads: the main thread. */
final class DumpOutput {

    private final PrintStream out;
    private final PrintStream err;
    private final Optional<String> topic;
    private final int queueId;
    private final long from;
    private final long to;
    private final MessageJson.BodyForm form;
    private long left;

    DumpOutput(Arguments arguments, PrintStream out, PrintStream err) {
        this.out = out;
        this.err = err;
        this.topic = arguments.text("topic");
        this.queueId = arguments.intOr("queueId", -1, 0, Integer.MAX_VALUE);
        this.from = arguments.time("from").orElse(Long.MIN_VALUE);
        this.to = arguments.time("to").orElse(Long.MAX_VALUE);
        this.left = arguments.longOr("limit", Long.MAX_VALUE, 1, Long.MAX_VALUE);
        String body = arguments.choice("body", "auto", "base64", "none");
        this.form = MessageJson.BodyForm.valueOf(body.toUpperCase(Locale.ROOT));
    }

    boolean wantsMore() {
        return left > 0;
    }

    boolean wantsTopic(String name) {
        return topic.isEmpty() || topic.get().equals(name);
    }

    /** Whether it may want a record of a queue that was stored between two times, both included. */
    boolean wants(int ofQueue, long firstMillis, long lastMillis) {
        return lastMillis >= from && firstMillis < to && (queueId < 0 || queueId == ofQueue);
    }

    boolean wants(RecordScanner record) {
        return wants(record.queueId(), record.storeTimestamp(), record.storeTimestamp())
                && (topic.isEmpty() || wantsTopic(record.topic()));
    }

    void print(ByteBuffer record, long physicalOffset) {
        try {
            List<MessageExt> messages = unpack(RecordDecoder.decode(record));
            int count = (int) Math.min(left, messages.size());
            for (MessageExt message : messages.subList(0, count)) {
                out.println(WireJson.text(new MessageJson(message, form)));
            }
            left = out.checkError() ? 0 : left - count; // the reader has closed the pipe
        } catch (RecordFormatException e) {
            err.println("record at log offset " + physicalOffset + " skipped: " + e.getMessage());
        }
    }

    private List<MessageExt> unpack(MessageExt record) {
        try {
            return PackedBatch.unpack(record);
        } catch (RecordFormatException e) {
            err.println(
                    "batch at log offset "
                            + record.physicalOffset()
                            + " is printed as one message: "
                            + e.getMessage());
            return List.of(record);
        }
    }
}
