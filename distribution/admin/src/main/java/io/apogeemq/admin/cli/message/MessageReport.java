package io.apogeemq.admin.cli.message;

import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.output.TimeText;
import io.apogeemq.client.admin.LocatedMessage;
import io.apogeemq.client.admin.MessageTrack;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.remoting.json.JsonBody;
import io.apogeemq.remoting.json.JsonOut;
import java.io.PrintStream;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;

/**
 * The details of a message: its fields, its body, its status in each consumer group, and its state. The labels
 * match RocketMQ's tool, but the body is printed instead of written to a file.
 */
record MessageReport(String topic, StateReport state, List<MessageTrack> tracks)
        implements JsonBody {

    /** Looks up the state of each message, and its status in the consumer groups. */
    private static List<MessageReport> of(Invocation call, List<LocatedMessage> messages) {
        List<MessageReport> reports = new ArrayList<>();
        for (StateReport state : StateReport.of(call, messages)) {
            LocatedMessage located = state.located();
            String storedIn = located.message().topic();
            String topic =
                    call.arguments()
                            .text("topic")
                            .filter(storedIn::equals)
                            .orElse(located.message().addressedTopic());
            // The offsets in an internal topic say nothing about consumers.
            List<MessageTrack> tracks =
                    topic.equals(storedIn) ? call.admin().messages().tracks(located) : List.of();
            reports.add(new MessageReport(topic, state, tracks));
        }
        return reports;
    }

    /** Prints the messages that a query has found. */
    static void answer(Invocation call, List<LocatedMessage> messages, boolean withOffsetId) {
        List<MessageReport> reports = of(call, messages);
        call.answerMembers(
                json -> json.objects("messages", reports),
                out -> reports.forEach(report -> report.print(out, withOffsetId)));
    }

    private void print(PrintStream out, boolean withOffsetId) {
        MessageExt message = state.located().message();
        if (withOffsetId) {
            line(out, "OffsetID:", message.offsetMsgId());
        }
        line(out, "Topic:", topic);
        line(out, "Tags:", "[" + message.tags().orElse("") + "]");
        line(out, "Keys:", "[" + message.property(PropertyKeys.KEYS).orElse("") + "]");
        line(out, "Queue ID:", message.queueId());
        line(out, "Queue Offset:", message.queueOffset());
        line(out, "CommitLog Offset:", message.physicalOffset());
        line(out, "Reconsume Times:", message.reconsumeTimes());
        line(out, "Born Timestamp:", TimeText.millis(message.bornTimestamp()));
        line(out, "Store Timestamp:", TimeText.millis(message.storeTimestamp()));
        line(out, "Born Host:", hostAndPort(message.bornHost()));
        line(out, "Store Host:", hostAndPort(message.storeHost()));
        line(out, "System Flag:", message.sysFlag());
        line(out, "Properties:", message.properties().asMap());
        line(out, "Message Body:", state.read().shownBody());
        out.println();
        out.println();
        if (!topic.equals(message.topic())) {
            line(out, "Stored In:", message.topic());
        } else if (tracks.isEmpty()) {
            out.println("WARN: No Consumer");
        }
        for (MessageTrack track : tracks) {
            out.println(
                    "MessageTrack [consumerGroup="
                            + track.group()
                            + ", trackType="
                            + track.outcome()
                            + ", exceptionDesc="
                            + (track.problem().isEmpty() ? "null" : track.problem())
                            + "]");
        }
        state.states().forEach(it -> line(out, "State:", StateReport.text(it)));
    }

    private static void line(PrintStream out, String label, Object value) {
        out.println(label + " ".repeat(20 - label.length()) + " " + value);
    }

    private static String hostAndPort(InetSocketAddress host) {
        return host.getAddress().getHostAddress() + ":" + host.getPort();
    }

    @Override
    public void write(JsonOut out) {
        state.writeMembers(out.beginObject());
        out.name("tracks").beginArray();
        for (MessageTrack track : tracks) {
            out.beginObject()
                    .member("consumerGroup", track.group())
                    .memberUnlessEmpty("problem", track.problem())
                    .member("trackType", track.outcome().name())
                    .endObject();
        }
        out.endArray().endObject();
    }
}
