package io.apogeemq.admin.cli.group;

import io.apogeemq.admin.cli.Arguments;
import io.apogeemq.admin.cli.Command;
import io.apogeemq.admin.cli.Existence;
import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cli.OptionTexts;
import io.apogeemq.admin.cli.Subject;
import io.apogeemq.admin.cli.Targets;
import io.apogeemq.admin.cluster.Asked;
import io.apogeemq.admin.operations.UsageProblem;
import io.apogeemq.remoting.protocol.growth.SettingScope;
import io.apogeemq.remoting.protocol.pop.RequestMode;
import java.util.List;
import java.util.Set;

/**
 * Switches a group between pulling and popping a topic.
 *
 * <p>Threads: confined to the main thread.
 */
public final class SetConsumeMode {
    private SetConsumeMode() {}

    public static Command command() {
        return Command.named("setConsumeMode", Subject.GROUPS)
                .purpose("switch a group between pull and POP")
                .with(OptionTexts.brokerOrCluster())
                .required("t", "topicName", "name of the topic")
                .required("g", "groupName", "name of the group")
                .required("m", "mode", "PULL or POP")
                .value(
                        "q",
                        "popShareQueueNum",
                        "a member also pops the queues of so many others (at first 0: all queues)")
                .examples("-c DefaultCluster -t orders -g billing -m POP")
                .runs(SetConsumeMode::run);
    }

    private static void run(Invocation call) {
        Arguments arguments = call.arguments();
        RequestMode named =
                new RequestMode(
                        arguments.require("topicName"),
                        arguments.require("groupName"),
                        mode(arguments.require("mode")),
                        arguments.intOr(
                                "popShareQueueNum", 0, Integer.MIN_VALUE, Integer.MAX_VALUE));
        Targets targets = Targets.of(call);
        RequestMode wanted =
                arguments.has("popShareQueueNum") ? named : withPresentShare(call, targets, named);
        Runnable note = Existence.noteOfNewGroup(call, targets, named.consumerGroup());
        targets.each(
                address -> {
                    call.admin().groups().setConsumeMode(address, wanted);
                    call.line("set consume mode to " + address + " success.");
                });
        note.run();
        targets.finish(
                call,
                json ->
                        json.member("topic", wanted.topic())
                                .member("groupName", wanted.consumerGroup())
                                .member("mode", wanted.mode().name())
                                .member("popShareQueueNum", wanted.popShareQueueNum()));
        call.line(
                "topic[%s] group[%s] consume mode[%s] popShareQueueNum[%s]"
                        .formatted(
                                wanted.topic(),
                                wanted.consumerGroup(),
                                wanted.mode(),
                                wanted.popShareQueueNum()));
    }

    private static RequestMode.Mode mode(String text) {
        for (RequestMode.Mode mode : RequestMode.Mode.values()) {
            if (mode.name().equalsIgnoreCase(text)) {
                return mode;
            }
        }
        throw new UsageProblem("--mode '" + text + "' is not known; use PULL or POP");
    }

    /** RocketMQ's brokers don't tell the share, nor do ours to a user without the right to ask. */
    private static RequestMode withPresentShare(
            Invocation call, Targets targets, RequestMode named) {
        var scope = new SettingScope(named.topic(), Set.of());
        int share =
                targets.addresses().stream()
                        .flatMap(
                                it ->
                                        Asked.of(
                                                it, () -> call.admin().growth().settings(it, scope))
                                                .answer()
                                                .stream())
                        .flatMap(List::stream)
                        .filter(
                                it ->
                                        it.kind().equals("consume mode")
                                                && it.group().equals(named.consumerGroup()))
                        .map(
                                it ->
                                        Integer.parseInt(
                                                it.value().substring(it.value().indexOf(' ') + 1)))
                        .findFirst()
                        .orElse(0);
        return new RequestMode(named.topic(), named.consumerGroup(), named.mode(), share);
    }
}
