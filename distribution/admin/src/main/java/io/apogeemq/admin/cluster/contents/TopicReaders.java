package io.apogeemq.admin.cluster.contents;

import io.apogeemq.admin.cluster.Asked;
import io.apogeemq.admin.cluster.Fanout;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.remoting.protocol.lag.LagReport;
import io.apogeemq.remoting.protocol.lag.TopicLag;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Who reads each topic, and how far behind. A broker looks at all its groups to answer for one topic,
 * so for many topics this takes whole lists. It asks for what those lack.
 *
 * <p>Threads: confined to one.
 */
public final class TopicReaders {
    private final AdminClient admin;
    private final Map<String, BrokerBacklog> byAddress = new HashMap<>();
    private final Map<String, Set<String>> byTopic = new HashMap<>();
    private final boolean isListed;

    public TopicReaders(AdminClient admin, Fanout fanout, int topics) {
        this.admin = admin;
        List<BrokerBacklog> brokers = BrokerBacklog.ofAll(admin, fanout, topics).orElse(List.of());
        for (BrokerBacklog broker : brokers) {
            Asked.of(
                            broker.address(),
                            admin.cluster().contents(broker.address()).visible()::consumerOffsets)
                    .answer()
                    .ifPresent(it -> add(broker, it.keySet()));
        }
        isListed = !brokers.isEmpty() && byAddress.size() == brokers.size();
    }

    /** @param offsetKeys each is topic@group, also where the subscription has ended */
    private void add(BrokerBacklog broker, Set<String> offsetKeys) {
        byAddress.put(broker.address(), broker);
        broker.groups().forEach((group, it) -> it.topics().forEach(topic -> add(topic, group)));
        for (String key : offsetKeys) {
            String[] names = key.split("@", 2);
            if (names.length == 2
                    && (broker.groups().containsKey(names[1])
                            || broker.lags().containsKey(names[1]))) {
                add(names[0], names[1]);
            }
        }
    }

    private void add(String topic, String group) {
        byTopic.computeIfAbsent(topic, any -> new HashSet<>()).add(group);
    }

    public SortedSet<String> groups(String topic) {
        return isListed
                ? new TreeSet<>(byTopic.getOrDefault(topic, Set.of()))
                : admin.topics().visibleGroups(topic);
    }

    /** As RocketMQ's tools count it. */
    public long behind(String group, String topic, List<String> addresses) {
        List<TopicLag> lags = new ArrayList<>();
        for (String address : addresses) {
            List<TopicLag> listed =
                    Stream.ofNullable(byAddress.get(address))
                            .flatMap(it -> it.lagsOf(group).stream())
                            .filter(it -> it.topic().equals(topic))
                            .toList();
            lags.addAll(
                    listed.isEmpty() ? admin.backlog().onBroker(address, group, topic) : listed);
        }
        return new LagReport(lags, 0, true).totalByOffsets().behind();
    }
}
