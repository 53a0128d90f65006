package io.apogeemq.admin.cli.flow;

import io.apogeemq.admin.output.TextTable;
import io.apogeemq.common.config.ByteSize;
import io.apogeemq.common.topic.Quota;
import io.apogeemq.remoting.json.JsonBody;
import io.apogeemq.remoting.json.JsonOut;
import java.io.PrintStream;
import java.util.List;
import java.util.function.LongFunction;

/** The quota of a topic or a group on one broker, as commands show it. JSON omits unset limits. */
record QuotaRow(String kind, String name, String brokerAddress, Quota quota) implements JsonBody {
    static QuotaRow ofTopic(String topic, String brokerAddress, Quota quota) {
        return new QuotaRow("topic", topic, brokerAddress, quota);
    }

    static QuotaRow ofGroup(String group, String brokerAddress, Quota quota) {
        return new QuotaRow("group", group, brokerAddress, quota);
    }

    static void print(PrintStream out, List<QuotaRow> rows) {
        TextTable.of(rows)
                .column("#Kind", 6, QuotaRow::kind)
                .column("#Name", 24, QuotaRow::name)
                .column("#Broker", 22, QuotaRow::brokerAddress)
                .column("#Messages/s", 12, it -> text(it.quota.messagesPerSecond(), Long::toString))
                .column("#Bytes/s", 10, it -> text(it.quota.bytesPerSecond(), ByteSize::format))
                .print(out);
    }

    private static String text(long limit, LongFunction<String> form) {
        return limit == Quota.UNLIMITED ? "none" : form.apply(limit);
    }

    @Override
    public void write(JsonOut out) {
        out.beginObject().member(kind, name).member("brokerAddr", brokerAddress);
        if (quota.messagesPerSecond() != Quota.UNLIMITED) {
            out.member("messagesPerSecond", quota.messagesPerSecond());
        }
        if (quota.bytesPerSecond() != Quota.UNLIMITED) {
            out.member("bytesPerSecond", quota.bytesPerSecond());
        }
        out.endObject();
    }
}
