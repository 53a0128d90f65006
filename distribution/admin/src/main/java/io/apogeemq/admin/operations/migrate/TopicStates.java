package io.apogeemq.admin.operations.migrate;

import io.apogeemq.admin.cluster.contents.SystemTopics;
import io.apogeemq.admin.operations.growth.ApachesProxy;
import io.apogeemq.admin.operations.growth.Switch;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.BrokerNode;
import io.apogeemq.common.group.GroupName;
import io.apogeemq.common.topic.TopicConfig;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/** Where the applications' topics of the old brokers take their messages. */
public final class TopicStates {

    public enum State {
        OLD("on the old brokers"),
        MOVING("in the middle of a move"),
        BOTH("on both sides"),
        NODES("on the nodes"),
        CLOSED("that take no messages");

        /** Follows the word "Topics". */
        public final String words;

        State(String words) {
            this.words = words;
        }

        /** Whether the topic needs no further {@code topicSwitch}. */
        public boolean isFinal() {
            return this == NODES || this == CLOSED;
        }
    }

    private TopicStates() {}

    /**
     * @param old one broker of each old replica set. A slave takes no messages, whatever its copy of the topics says.
     * @param nodes the addresses of the nodes' masters
     */
    public static SortedMap<String, State> of(
            AdminClient admin, List<BrokerNode> old, List<String> nodes, SystemTopics system) {
        Set<String> moving = new HashSet<>();
        Set<String> onNodes = new HashSet<>();
        for (String master : nodes) {
            admin.growth().plans(master).stream()
                    .filter(it -> it.command().equals(Switch.COMMAND))
                    .forEach(it -> moving.add(it.topic()));
            admin.cluster().contents(master).topics().values().stream()
                    .filter(TopicConfig::isWritable)
                    .forEach(it -> onNodes.add(it.topicName()));
        }
        SortedMap<String, Boolean> isOpenOnOld = new TreeMap<>();
        for (BrokerNode broker : old) {
            admin.cluster()
                    .contents(broker.address())
                    .topics()
                    .forEach(
                            (name, topic) ->
                                    isOpenOnOld.merge(
                                            name,
                                            topic.isWritable()
                                                    && (broker.isMaster()
                                                            || !onNodes.contains(name)),
                                            Boolean::logicalOr));
        }
        SortedMap<String, State> states = new TreeMap<>();
        isOpenOnOld.forEach(
                (name, isOpen) -> {
                    State ifOpen = onNodes.contains(name) ? State.BOTH : State.OLD;
                    State ifClosed = onNodes.contains(name) ? State.NODES : State.CLOSED;
                    if (!system.contains(name)
                            && !name.equals(ApachesProxy.TOPIC)
                            && GroupName.ofRetryOrDeadLetterTopic(name).isEmpty()) {
                        states.put(name, isOpen ? ifOpen : ifClosed);
                    }
                });
        moving.forEach(it -> states.put(it, State.MOVING)); // also if their old brokers are down
        return states;
    }
}
