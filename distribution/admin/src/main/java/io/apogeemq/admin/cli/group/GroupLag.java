package io.apogeemq.admin.cli.group;

import io.apogeemq.admin.output.TextTable;
import io.apogeemq.admin.output.TimeText;
import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.remoting.json.JsonBody;
import io.apogeemq.remoting.json.JsonOut;
import io.apogeemq.remoting.protocol.admin.QueueProgress;
import io.apogeemq.remoting.protocol.lag.Lag;
import io.apogeemq.remoting.protocol.lag.LagReport;
import io.apogeemq.remoting.protocol.lag.LevelLag;
import io.apogeemq.remoting.protocol.lag.QueueLag;
import io.apogeemq.remoting.protocol.lag.TopicLag;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.Predicate;

/**
 * The lag of a group by queue.
 *
 * @param hasRetries whether the report covers the retry topic, where waiting retries count
 * @param clientByQueue address of the client that consumes each queue, if known
 */
record GroupLag(
        String group,
        LagReport report,
        boolean hasRetries,
        boolean showsClients,
        Map<MessageQueue, String> clientByQueue)
        implements JsonBody {

    void print(PrintStream out) {
        TextTable table =
                new TextTable()
                        .column("#Topic", 32)
                        .column("#Broker Name", 32)
                        .column("#QID", 4)
                        .column("#Broker Offset", 20)
                        .column("#Consumer Offset", 20);
        if (showsClients) {
            table.column("#Client IP", 20);
        }
        table.column("#Diff", 20)
                .column("#Inflight", 20)
                .column("#LastTime", 20)
                .column("#Oldest", 7);
        report.topics()
                .forEach(topic -> topic.queues().forEach(queue -> table.row(cells(topic, queue))));
        table.print(out);
        out.println();
        printLevels(out);
        printTotal(out, report.total());
        printNotes(out, report.total());
    }

    private Object[] cells(TopicLag topic, QueueLag queue) {
        QueueProgress progress = queue.progress();
        List<Object> cells =
                new ArrayList<>(
                        List.of(
                                topic.topic(),
                                topic.brokerName(),
                                queue.queueId(),
                                progress.brokerOffset(),
                                progress.consumerOffset()));
        if (showsClients) {
            cells.add(clientByQueue.getOrDefault(key(topic, queue), LagText.UNKNOWN));
        }
        cells.add(topic.byOffsets(queue).behind());
        cells.add(topic.byOffsets(queue).inFlight());
        cells.add(LagText.date(progress.lastTimestamp()));
        cells.add(LagText.time(queue.lag().oldestAgeMillis()));
        return cells.toArray();
    }

    private void printLevels(PrintStream out) {
        List<LevelLag> levels = LevelLag.allOf(report.topics());
        if (levels.isEmpty()) {
            return;
        }
        TextTable.of(levels)
                .column("#Topic", 32, LevelLag::topic)
                .column("#Priority", 10, LevelLag::priority)
                .column("#Ready", 20, LevelLag::ready)
                .column("#Inflight", 20, LevelLag::inFlight)
                .column("#Oldest", 7, it -> LagText.time(it.oldestAgeMillis()))
                .print(out);
        out.println();
    }

    private void printTotal(PrintStream out, Lag total) {
        out.println(String.format(Locale.ROOT, "Consume TPS: %.2f", LagText.finishedTps(report)));
        if (LagText.tellsFinished(report)) {
            out.println(String.format(Locale.ROOT, "Delivered TPS: %.2f", report.consumeTps()));
        }
        out.println("Consume Diff Total: " + report.totalByOffsets().behind());
        out.println("Consume Inflight Total: " + report.totalByOffsets().inFlight());
        out.println("Ready: " + total.ready());
        if (hasRetries) {
            out.println("Waiting For Retry: " + LagText.count(total.waitingRetries()));
        }
        out.println("Oldest Message: " + LagText.time(total.oldestAgeMillis()));
        out.println("Time To Catch Up: " + LagText.time(total.catchUpMillis()));
        out.println("Time Until Retention: " + LagText.time(total.retentionMillis()));
    }

    private void printNotes(PrintStream out, Lag total) {
        report.topics().stream()
                .filter(TopicLag::isPaused)
                .forEach(it -> out.println("Paused: " + it.topic() + " on " + it.brokerName()));
        if (total.lost() > 0) {
            out.println(
                    "Lost: "
                            + total.lost()
                            + " messages were deleted by retention before the group consumed them");
        }
        if (total.unreadable() > 0) {
            out.println(
                    "Unreadable: "
                            + total.unreadable()
                            + " more messages wait in queues beyond readQueueNums");
        }
        if (any(TopicLag::isBroadcasting)) {
            out.println("Broadcasting: members keep their own offsets, so no lag is shown");
        }
        if (any(TopicLag::isFiltered)) {
            out.println(
                    "Filtered: Diff and Inflight include messages that the group's filter will skip");
        }
    }

    private boolean any(Predicate<TopicLag> condition) {
        return report.topics().stream().anyMatch(condition);
    }

    @Override
    public void write(JsonOut out) {
        Lag total = report.total();
        out.beginObject()
                .member("consumeTps", LagText.finishedTps(report))
                .member("deliveredTps", report.consumeTps())
                .member("diffTotal", report.totalByOffsets().behind())
                .member("groupName", group);
        LagText.writeTotal(out, total, hasRetries ? total.waitingRetries() : OptionalLong.empty());
        writeIfTrue(out, "broadcasting", any(TopicLag::isBroadcasting));
        writeIfTrue(out, "filtered", any(TopicLag::isFiltered));
        writeIfTrue(out, "paused", any(TopicLag::isPaused));
        writeLevels(out);
        out.name("queues").beginArray();
        report.topics()
                .forEach(topic -> topic.queues().forEach(queue -> writeRow(out, topic, queue)));
        out.endArray().endObject();
    }

    private void writeLevels(JsonOut out) {
        List<LevelLag> levels = LevelLag.allOf(report.topics());
        if (levels.isEmpty()) {
            return;
        }
        out.name("priorities").beginArray();
        for (LevelLag level : levels) {
            out.beginObject().member("inflight", level.inFlight());
            LagText.writeTime(out, "oldestAgeMillis", level.oldestAgeMillis());
            out.member("priority", level.priority())
                    .member("ready", level.ready())
                    .member("topic", level.topic())
                    .endObject();
        }
        out.endArray();
    }

    private void writeRow(JsonOut out, TopicLag topic, QueueLag queue) {
        QueueProgress progress = queue.progress();
        out.beginObject()
                .member("brokerName", topic.brokerName())
                .member("brokerOffset", progress.brokerOffset())
                .memberUnlessEmpty("clientIp", clientByQueue.getOrDefault(key(topic, queue), ""))
                .member("consumerOffset", progress.consumerOffset())
                .member("diff", topic.byOffsets(queue).behind())
                .member("inflight", topic.byOffsets(queue).inFlight());
        if (progress.lastTimestamp() > 0) {
            out.member("lastTime", TimeText.iso(progress.lastTimestamp()));
        }
        out.member("lastTimestamp", progress.lastTimestamp());
        LagText.writeTime(out, "oldestAgeMillis", queue.lag().oldestAgeMillis());
        writeIfTrue(out, "paused", topic.isPaused());
        out.member("queueId", queue.queueId())
                .member("ready", queue.lag().ready())
                .member("topic", topic.topic())
                .endObject();
    }

    private static void writeIfTrue(JsonOut out, String name, boolean value) {
        if (value) {
            out.member(name, true);
        }
    }

    private static MessageQueue key(TopicLag topic, QueueLag queue) {
        return new MessageQueue(topic.topic(), topic.brokerName(), queue.queueId());
    }
}
