package io.apogeemq.admin.cli.group;

import io.apogeemq.admin.output.TextTable;
import io.apogeemq.common.group.ConsumeType;
import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.command.ReleaseName;
import io.apogeemq.remoting.json.BoundBody;
import io.apogeemq.remoting.json.JsonBody;
import io.apogeemq.remoting.json.JsonOut;
import io.apogeemq.remoting.protocol.group.ClientConnection;
import io.apogeemq.remoting.protocol.group.ConsumerConnection;
import io.apogeemq.remoting.protocol.lag.LagReport;
import io.apogeemq.remoting.protocol.lag.TopicLag;
import java.io.PrintStream;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;

/** The lag of all groups. */
record GroupOverview(@Wire.Name("groups") List<Row> rows) implements BoundBody {
    GroupOverview {
        rows = List.copyOf(rows);
    }

    /** A group; version, type and model are empty if no member is connected. */
    record Row(
            String group,
            int members,
            String version,
            String type,
            String model,
            LagReport report,
            boolean hasRetries)
            implements JsonBody {

        static Row of(
                String group,
                Optional<ConsumerConnection> online,
                LagReport report,
                boolean hasRetries) {
            if (online.isEmpty()) {
                return new Row(group, 0, "OFFLINE", "", "", report, hasRetries);
            }
            ConsumerConnection members = online.get();
            String version =
                    members.connectionSet().stream()
                            .min(Comparator.comparingInt(ClientConnection::version))
                            .map(ClientConnection::releaseName)
                            .orElse(ReleaseName.of(0));
            return new Row(
                    group,
                    members.connectionSet().size(),
                    version,
                    // Apache's push consumer does not tell that it pops.
                    report.topics().stream().anyMatch(TopicLag::isPopping)
                            ? "POP"
                            : text(members.consumeType()),
                    members.messageModel().name(),
                    report,
                    hasRetries);
        }

        OptionalLong waitingRetries() {
            return hasRetries ? report.total().waitingRetries() : OptionalLong.empty();
        }

        boolean isPaused() {
            return report.topics().stream().anyMatch(TopicLag::isPaused);
        }

        private static String text(ConsumeType type) {
            return switch (type) {
                case CONSUME_ACTIVELY -> "PULL";
                case CONSUME_PASSIVELY -> "PUSH";
                case CONSUME_POP -> "POP";
            };
        }

        @Override
        public void write(JsonOut out) {
            out.beginObject()
                    .member("consumeTps", LagText.finishedTps(report))
                    .member("deliveredTps", report.consumeTps())
                    .member("count", members)
                    .member("diffTotal", report.totalByOffsets().behind())
                    .member("groupName", group)
                    .memberUnlessEmpty("messageModel", model)
                    .memberUnlessEmpty("type", type)
                    .member("version", version);
            LagText.writeTotal(out, report.total(), waitingRetries());
            if (isPaused()) {
                out.member("paused", true);
            }
            out.endObject();
        }
    }

    void print(PrintStream out) {
        TextTable.of(rows)
                .column("#Group", 64, Row::group)
                .column("#Count", 6, Row::members)
                .column("#Version", 24, Row::version)
                .column("#Type", 5, Row::type)
                .column("#Model", 14, Row::model)
                .column(
                        "#TPS",
                        5,
                        it -> String.format(Locale.ROOT, "%.0f", LagText.finishedTps(it.report)))
                .column("#Diff Total", 11, it -> it.report.totalByOffsets().behind())
                .column("#Retries", 8, it -> LagText.count(it.waitingRetries()))
                .column("#Oldest", 7, it -> LagText.time(it.report.total().oldestAgeMillis()))
                .column("#CatchUp", 8, it -> LagText.time(it.report.total().catchUpMillis()))
                .column("#Retention", 10, it -> LagText.time(it.report.total().retentionMillis()))
                .column("#State", 6, it -> it.isPaused() ? "PAUSED" : "")
                .print(out);
    }
}
