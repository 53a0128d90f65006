package io.apogeemq.admin.cluster;

import io.apogeemq.client.admin.BrokerNode;
import io.apogeemq.remoting.protocol.lag.GroupSummary;
import io.apogeemq.remoting.protocol.lag.Symptom;
import io.apogeemq.remoting.protocol.lag.Throughput;
import io.apogeemq.remoting.protocol.lag.TopicLag;
import io.apogeemq.remoting.protocol.lag.TopicShare;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The lag of a group in a topic on a broker whose own list leaves it out. Immutable.
 *
 * @param isRefused whether the broker lacks the group, and won't create it
 */
public record RouteGap(BrokerNode broker, TopicLag lag, boolean isRefused) {
    /** To be added to what the brokers have listed. */
    public GroupSummary summary() {
        return new GroupSummary(
                lag.group(),
                List.of(lag.topic()),
                lag.lag(),
                OptionalLong.empty(),
                0,
                false,
                false,
                GroupSummary.Letters.NONE,
                isRefused ? List.of(Symptom.MISSING) : List.of(),
                Optional.of(Throughput.NONE),
                TopicShare.of(List.of(lag)));
    }

    /** Whether one of these rows counts the same messages. */
    public boolean isAmong(List<TopicLag> rows) {
        return rows.stream()
                .anyMatch(
                        it ->
                                it.group().equals(lag.group())
                                        && it.topic().equals(lag.topic())
                                        && it.brokerName().equals(lag.brokerName()));
    }
}
