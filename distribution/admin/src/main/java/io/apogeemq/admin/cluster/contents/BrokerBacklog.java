package io.apogeemq.admin.cluster.contents;

import io.apogeemq.admin.cluster.Asked;
import io.apogeemq.admin.cluster.Fanout;
import io.apogeemq.admin.cluster.Registry;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.BrokerNode;
import io.apogeemq.remoting.protocol.lag.GroupSummary;
import io.apogeemq.remoting.protocol.lag.TopicLag;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * All groups of one broker with their lag, for tables that would otherwise ask for each row.
 *
 * @param groups those of applications, by name
 * @param lags by group
 */
public record BrokerBacklog(
        BrokerNode broker, Map<String, GroupSummary> groups, Map<String, List<TopicLag>> lags) {
    /** Up to so many rows, single questions are cheap, and they need fewer rights. */
    private static final int FEW_ROWS = 50;

    /** Asks one broker of each name. Empty if that is not worth it, or if one of them does not tell. */
    public static Optional<List<BrokerBacklog>> ofAll(AdminClient admin, Fanout fanout, int rows) {
        if (rows <= FEW_ROWS) {
            return Optional.empty();
        }
        List<BrokerNode> sets = Registry.onePerSet(admin.cluster().brokers());
        var asked = Asked.each(fanout, sets, BrokerNode::address, it -> ask(admin, it));
        return Optional.of(Asked.answers(asked).toList()).filter(it -> it.size() == sets.size());
    }

    private static BrokerBacklog ask(AdminClient admin, BrokerNode broker) {
        String address = broker.address();
        Map<String, GroupSummary> groups = new HashMap<>();
        admin.backlog()
                .summaries(address)
                .orElse(List.of())
                .forEach(it -> groups.put(it.group(), it));
        return new BrokerBacklog(
                broker,
                groups,
                admin.backlog().sumsOnBroker(address).stream()
                        .collect(Collectors.groupingBy(TopicLag::group)));
    }

    public List<TopicLag> lagsOf(String group) {
        return lags.getOrDefault(group, List.of());
    }

    public String address() {
        return broker.address();
    }

    public GroupSummaries summaries() {
        return new GroupSummaries(broker, List.copyOf(groups.values()), false);
    }
}
