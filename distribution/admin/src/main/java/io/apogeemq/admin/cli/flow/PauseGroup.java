package io.apogeemq.admin.cli.flow;

import io.apogeemq.admin.cli.Command;
import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cli.Subject;
import io.apogeemq.admin.cli.Targets;
import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.admin.operations.IfMissing;
import io.apogeemq.admin.operations.group.GroupPause;
import io.apogeemq.common.error.MqException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;

/**
 * Pauses and resumes a group on a topic.
 *
 * <p>Threads: confined to the main thread.
 */
public final class PauseGroup {
    private PauseGroup() {}

    public static Command pause() {
        return named("pauseGroup")
                .purpose("stop delivering a topic to a group, and the group's retries")
                .flag("k", "keepRetries", "go on delivering the group's retries")
                .runs(PauseGroup::runPause);
    }

    public static Command resume() {
        return named("resumeGroup")
                .purpose("deliver a topic to a paused group again")
                .runs(PauseGroup::runResume);
    }

    private static Command.Builder named(String name) {
        return Command.named(name, Subject.SCALING)
                .with(FlowTargets.options())
                .required("g", "groupName", "name of the group")
                .required("t", "topic", "name of the topic")
                .examples("-g billing -t Orders");
    }

    private static void runPause(Invocation call) {
        String group = call.arguments().require("groupName");
        String topic = call.arguments().require("topic");
        Targets targets = FlowTargets.ofTopic(call, topic, IfMissing.GO_ON);
        FlowTargets.requireGroup(call, targets, group);
        var pause = new GroupPause(call.admin(), group);
        Map<String, SortedSet<String>> paused = new TreeMap<>();
        targets.each(
                address -> {
                    pause.pause(address, List.of(topic), call.arguments().has("keepRetries"));
                    paused.put(address, pause.pausedTopics(address));
                });
        report(call, targets, group, paused);
    }

    /** Asks all masters: the topic may have left a broker, or have been deleted, since the pause. */
    private static void runResume(Invocation call) {
        String group = call.arguments().require("groupName");
        String topic = call.arguments().require("topic");
        Targets targets = FlowTargets.masters(call, IfMissing.GO_ON);
        FlowTargets.requireGroup(call, targets, group);
        if (targets.addresses().stream().noneMatch(it -> mayKnow(call, it, group, topic))) {
            throw new CommandFailed(
                    "topic '"
                            + topic
                            + "' does not exist, and group '"
                            + group
                            + "' is not paused on it; 'mqadmin topicList' lists topics");
        }
        var pause = new GroupPause(call.admin(), group);
        Map<String, SortedSet<String>> paused = new TreeMap<>();
        targets.each(address -> paused.put(address, pause.resume(address, List.of(topic))));
        report(call, targets, group, paused);
    }

    /** Brokers accept any topic here, so a mistyped name would look like a success. */
    private static boolean mayKnow(Invocation call, String address, String group, String topic) {
        try {
            return call.admin().flowControl().pausedTopics(address, group).contains(topic)
                    || call.admin().cluster().contents(address).topic(topic).isPresent();
        } catch (MqException e) {
            return true; // the change reports this broker
        }
    }

    private static void report(
            Invocation call, Targets targets, String group, Map<String, SortedSet<String>> paused) {
        targets.finish(
                call,
                json -> {
                    json.member("groupName", group).name("pausedTopics").beginObject();
                    paused.forEach(json::strings);
                    json.endObject();
                },
                out ->
                        paused.forEach(
                                (address, topics) -> out.println(line(group, address, topics))));
    }

    private static String line(String group, String address, Set<String> topics) {
        return "broker "
                + address
                + ": group "
                + group
                + (topics.isEmpty()
                        ? " is not paused"
                        : " is paused on " + String.join(", ", topics));
    }
}
