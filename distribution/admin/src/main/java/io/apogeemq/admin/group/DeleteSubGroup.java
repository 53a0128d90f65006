package io.apogeemq.admin.group;

import io.apogeemq.admin.Command;
import io.apogeemq.admin.Invocation;
import io.apogeemq.admin.OptionTexts;
import io.apogeemq.admin.Subject;
import io.apogeemq.admin.Targets;
import io.apogeemq.client.admin.Topics;
import io.apogeemq.client.error.BrokerRefusedException;
import io.apogeemq.common.group.GroupName;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.protocol.pop.TopicMark;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.commons.cli.Option;

/**
 * Deletes a consumer group with its retry and dead-letter topics. Deleting a missing group
 * succeeds.
 *
 * <p>Threads: confined to the main thread.
 */
public final class DeleteSubGroup {
    private DeleteSubGroup() {}

    public static Command command() {
        return Command.named("deleteSubGroup", Subject.GROUPS)
                .purpose("delete a consumer group")
                .with(OptionTexts.brokerOrCluster())
                .required("g", "groupName", "name of the group")
                .with(
                        Option.builder("r")
                                .longOpt("removeOffset")
                                .hasArg()
                                .optionalArg(true)
                                .desc("true: also delete its offsets (default: false)")
                                .get())
                .examples("-c DefaultCluster -g billing -r true")
                .runs(DeleteSubGroup::run);
    }

    private static void run(Invocation call) {
        String group = call.arguments().require("groupName");
        boolean removesOffsets = call.arguments().booleanOr("removeOffset", false);
        String clusterName = call.arguments().text("clusterName").orElse("");
        String suffix = clusterName.isEmpty() ? "" : " in cluster [" + clusterName + "]";
        List<String> ownTopics =
                List.of(GroupName.retryTopic(group), GroupName.deadLetterTopic(group));
        Topics topics = call.admin().topics();
        Set<String> kept = ConcurrentHashMap.newKeySet();
        Targets targets = Targets.of(call);
        targets.each(
                address -> {
                    call.admin().groups().delete(address, group, removesOffsets);
                    for (String topic : ownTopics) {
                        Optional<String> other = popperOf(topics, address, topic, group);
                        if (other.isEmpty()) {
                            deleteIfThere(topics, address, topic);
                        } else if (kept.add(topic)) {
                            call.warn(
                                    "topic '"
                                            + topic
                                            + "' is kept: group '"
                                            + other.get()
                                            + "' pops its retries there");
                        }
                    }
                    call.line(
                            "delete subscription group ["
                                    + group
                                    + "] from broker ["
                                    + address
                                    + "]"
                                    + suffix
                                    + " success.");
                });
        if (!clusterName.isEmpty()) { // with a single broker, the others keep the topics and routes
            ownTopics.stream()
                    .filter(topic -> !kept.contains(topic))
                    .forEach(topic -> topics.deleteRoute(clusterName, topic));
        }
        targets.finish(call, json -> json.member("groupName", group));
    }

    /** The retry topic of "a_b" may hold what the group "a" has yet to pop of the topic "b". */
    private static Optional<String> popperOf(
            Topics topics, String address, String topic, String group) {
        if (!TopicName.isRetry(topic) || group.indexOf('_') < 0) {
            return Optional.empty();
        }
        try {
            return topics.groupsOn(address, topic).stream()
                    .filter(other -> TopicMark.isPopRetryTopic(other, topic))
                    .findFirst();
        } catch (BrokerRefusedException e) { // the right to delete a group is enough
            return Optional.empty();
        }
    }

    private static void deleteIfThere(Topics topics, String address, String topic) {
        try {
            topics.delete(address, topic);
        } catch (BrokerRefusedException e) {
            if (e.code() != ResponseCode.TOPIC_NOT_EXIST) {
                throw e;
            }
        }
    }
}
