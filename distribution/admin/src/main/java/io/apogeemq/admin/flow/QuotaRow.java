package io.apogeemq.admin.flow;

import io.apogeemq.admin.output.TextTable;
import io.apogeemq.common.config.ByteSize;
import io.apogeemq.common.topic.Quota;
import io.apogeemq.remoting.json.JsonBody;
import io.apogeemq.remoting.json.JsonOut;
import java.io.PrintStream;
import java.util.List;

/** The quota of a topic or a group on one broker, as commands show it. JSON omits unset limits. */
record QuotaRow(String kind, String name, String brokerAddress, Quota quota) implements JsonBody {
    static QuotaRow ofTopic(String topic, String brokerAddress, Quota quota) {
        return new QuotaRow("topic", topic, brokerAddress, quota);
    }

    static QuotaRow ofGroup(String group, String brokerAddress, Quota quota) {
        return new QuotaRow("group", group, brokerAddress, quota);
    }

    static void print(PrintStream out, List<QuotaRow> rows) {
        TextTable table =
                new TextTable()
                        .column("#Kind", 6)
                        .column("#Name", 24)
                        .column("#Broker", 22)
                        .column("#Messages/s", 12)
                        .column("#Bytes/s", 10);
        for (QuotaRow row : rows) {
            long messages = row.quota.messagesPerSecond();
            long bytes = row.quota.bytesPerSecond();
            table.row(
                    row.kind,
                    row.name,
                    row.brokerAddress,
                    messages == Quota.UNLIMITED ? "none" : String.valueOf(messages),
                    bytes == Quota.UNLIMITED ? "none" : ByteSize.format(bytes));
        }
        table.print(out);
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
