package io.apogeemq.admin.cli.topic;

import io.apogeemq.admin.cli.Command;
import io.apogeemq.admin.cli.Existence;
import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cli.Subject;
import io.apogeemq.admin.cli.Targets;
import io.apogeemq.admin.operations.LossChecks;
import io.apogeemq.admin.operations.topic.TopicDeletion;
import io.apogeemq.admin.operations.topic.TopicDeletionPlan;
import io.apogeemq.admin.output.TextTable;
import io.apogeemq.remoting.json.JsonOut;
import java.io.PrintStream;
import java.util.Map;

/**
 * Deletes a topic on the masters of a cluster and on all NameServers.
 *
 * <p>Threads: confined to the calling thread.
 */
public final class DeleteTopic {
    private DeleteTopic() {}

    public static Command command() {
        return Command.named("deleteTopic", Subject.TOPICS)
                .destructive()
                .purpose("delete a topic and its messages")
                .required("t", "topic", "name of the topic")
                .required("c", "clusterName", "its cluster")
                .flag(null, "dryRun", "only show what it stores, and what each group has not read")
                .flag(
                        null,
                        "dropUnconsumed",
                        "go on although it has unconsumed, delayed or undecided messages")
                .examples("-c DefaultCluster -t orders --dryRun", "-c DefaultCluster -t orders")
                .runs(DeleteTopic::run);
    }

    private static void run(Invocation call) {
        String topic = call.arguments().require("topic");
        String clusterName = call.arguments().require("clusterName");
        String deleted = "delete topic [" + topic + "] from cluster [" + clusterName + "] success.";
        Targets change = Targets.ofCluster(call, clusterName);
        String missing =
                "topic '%s' in cluster '%s'; 'mqadmin topicList' lists the names"
                        .formatted(topic, clusterName);
        if (call.arguments().has("dryRun")) {
            var plan = TopicDeletionPlan.of(call.admin(), change.addresses(), topic);
            Existence now = plan.brokers().isEmpty() ? Existence.ABSENT : Existence.PRESENT;
            call.answerMembers(
                    json ->
                            now.write(
                                    write(
                                            plan,
                                            json.member("clusterName", clusterName)
                                                    .member("topic", topic))),
                    out -> print(plan, out));
            now.warnIfAbsent(call, missing);
            return;
        }
        if (!call.arguments().has("dropUnconsumed")) {
            change.addresses().forEach(it -> LossChecks.ofDeletion(call.admin(), it, topic));
        }
        Existence before =
                Existence.on(
                        change, it -> call.admin().cluster().contents(it).topic(topic).isPresent());
        TopicDeletion.delete(
                call.admin(), change, topic, clusterName, () -> call.line(deleted), call::warn);
        call.answerMembers(
                json ->
                        before.write(
                                change.writeDone(json)
                                        .member("clusterName", clusterName)
                                        .member("topic", topic)),
                out -> out.println("delete topic [" + topic + "] from NameServer success."));
        before.warnIfAbsent(call, missing);
    }

    private static JsonOut write(TopicDeletionPlan plan, JsonOut json) {
        json.strings("brokers", plan.brokers())
                .member("dryRun", true)
                .member("messages", plan.messages())
                .member("otherGroups", plan.otherGroups());
        if (!plan.delayed().isUnknown()) {
            json.member("delayed", plan.delayed().atLeast());
        }
        if (!plan.openTransactions().isUnknown()) {
            json.member("openTransactions", plan.openTransactions().atLeast());
        }
        json.name("unread").beginObject();
        plan.unread().forEach((group, count) -> json.member(group, count.longValue()));
        return json.endObject();
    }

    private static void print(TopicDeletionPlan plan, PrintStream out) {
        out.println("Stored messages: " + plan.messages());
        out.println("Delayed messages: " + text(plan.delayed()));
        out.println("Open transactions: " + text(plan.openTransactions()));
        if (!plan.unread().isEmpty()) {
            TextTable.of(plan.unread().entrySet())
                    .column("#Group", 32, Map.Entry::getKey)
                    .column("#Unread", 12, Map.Entry::getValue)
                    .print(out);
        }
        if (plan.otherGroups() > 0) {
            out.println(
                    "Groups of other users, which may not have read all: " + plan.otherGroups());
        } else if (plan.unread().isEmpty() && plan.messages() > 0) {
            out.println("No group has offsets in it, so all may be unread");
        }
        out.println("Dry run: nothing was changed");
    }

    private static String text(TopicDeletionPlan.Count count) {
        return count.isUnknown()
                ? "unknown"
                : count.atLeast() + (count.isExact() ? "" : " or more");
    }
}
