package io.apogeemq.admin.operations.migrate;

import io.apogeemq.broker.offset.OffsetRow;
import io.apogeemq.client.admin.BrokerNode;
import io.apogeemq.common.group.GroupName;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What {@code switchCheck} reads of one of Apache's brokers before it counts anything. A group that goes on meanwhile then
 * seems further behind than it is, and never ahead.
 *
 * @param offsets by topic, group and queue
 */
public record OldBroker(
        BrokerNode node,
        Member member,
        Map<String, String> settings,
        long logEnd,
        Map<String, Map<String, SortedMap<Integer, Long>>> offsets) {

    public static OldBroker of(BrokerNode node, Member member) {
        var broker =
                new OldBroker(node, member, member.settings(), member.logEnd(), new HashMap<>());
        for (var row : member.contents().consumerOffsets().entrySet()) {
            String topic = OffsetRow.topicIn(row.getKey());
            broker.raise(topic, row.getKey().substring(topic.length() + 1), row.getValue());
        }
        return broker;
    }

    public String name() {
        return node.brokerName();
    }

    /** The NameServers hear late of a master that has stepped down. */
    public boolean isMaster() {
        return node.isMaster() && !"SLAVE".equals(settings.get("brokerRole"));
    }

    public boolean mayBecomeMaster() {
        return isMaster() || isOn("enableControllerMode") || isOn("enableDLegerCommitLog");
    }

    boolean isOn(String key) {
        return "true".equals(settings.get(key));
    }

    Map<String, SortedMap<Integer, Long>> readersOf(String topic) {
        return offsets.getOrDefault(topic, Map.of());
    }

    /** The offset of the broker's own reader of an internal topic; -1 if it has none. */
    long ownOffset(String topic, int queueId) {
        return readersOf(topic).entrySet().stream()
                .filter(it -> it.getKey().startsWith(GroupName.SYSTEM_PREFIX))
                .mapToLong(it -> it.getValue().getOrDefault(queueId, -1L))
                .max()
                .orElse(-1);
    }

    /** Without a master, a group commits at the one slave that it reads. */
    public void takeOffsetsOf(List<OldBroker> slaves) {
        for (OldBroker slave : slaves) {
            slave.offsets.forEach(
                    (topic, groups) ->
                            groups.forEach((group, queues) -> raise(topic, group, queues)));
        }
    }

    private void raise(String topic, String group, Map<Integer, Long> queues) {
        var own =
                offsets.computeIfAbsent(topic, any -> new TreeMap<>())
                        .computeIfAbsent(group, any -> new TreeMap<>());
        queues.forEach((id, offset) -> own.merge(id, offset, Math::max));
    }
}
