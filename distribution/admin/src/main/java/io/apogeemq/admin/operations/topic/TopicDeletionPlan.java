package io.apogeemq.admin.operations.topic;

import io.apogeemq.admin.cluster.Asked;
import io.apogeemq.admin.operations.LossChecks;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.common.error.MqException;
import io.apogeemq.common.group.GroupName;
import io.apogeemq.remoting.protocol.timer.ListTimersRequestHeader;
import io.apogeemq.remoting.protocol.transaction.OpenTransactionList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * What would go with a topic now. The dry run and the console's dialog both show it.
 *
 * @param brokers the addresses of the masters that have the topic
 * @param unread by group
 * @param otherGroups further groups, which the user may not look at
 */
public record TopicDeletionPlan(
        List<String> brokers,
        long messages,
        Count delayed,
        Count openTransactions,
        SortedMap<String, Long> unread,
        int otherGroups) {
    /** Brokers list these messages, but don't count them by topic. */
    private static final int MOST_LISTED = 1000;

    /** A number, or only its lower bound. That is 0 if a broker does not tell, like RocketMQ's. */
    public record Count(long atLeast, boolean isExact) {
        public boolean isUnknown() {
            return atLeast == 0 && !isExact;
        }
    }

    /** @throws MqException if a master does not tell what is stored or unread */
    public static TopicDeletionPlan of(AdminClient admin, List<String> masters, String topic) {
        List<String> holders =
                masters.stream()
                        .filter(it -> admin.cluster().contents(it).topic(topic).isPresent())
                        .toList();
        Map<String, Set<String>> readers = new TreeMap<>(); // by address
        holders.forEach(it -> readers.put(it, admin.topics().groupsOn(it, topic)));
        List<String> groups =
                readers.values().stream()
                        .flatMap(Set::stream)
                        .distinct()
                        .filter(it -> !GroupName.isSystem(it))
                        .toList();
        SortedMap<String, Long> unread = new TreeMap<>();
        Set<String> hidden = new HashSet<>();
        long messages = 0;
        for (String address : holders) {
            long stored = LossChecks.stored(admin.cluster().contents(address), topic, 0);
            messages += stored;
            for (String group : groups) {
                // A group that has not reached a broker has read nothing there. Asking would create
                // it on RocketMQ's.
                Asked<Long> lag =
                        Asked.of(
                                address,
                                () ->
                                        readers.get(address).contains(group)
                                                ? lag(admin, address, group, topic)
                                                : stored);
                if (lag.isDenied()) {
                    hidden.add(group);
                } else {
                    unread.merge(group, lag.answer().orElseThrow(lag.failure()::get), Long::sum);
                }
            }
        }
        unread.keySet().removeAll(hidden);
        return new TopicDeletionPlan(
                holders,
                messages,
                sum(holders, it -> delayed(admin, it, topic)),
                sum(holders, it -> open(admin, it, topic)),
                unread,
                hidden.size());
    }

    private static long lag(AdminClient admin, String address, String group, String topic) {
        return admin.backlog().onBroker(address, group, topic).stream()
                .mapToLong(it -> it.lag().unconsumed())
                .sum();
    }

    private static Count delayed(AdminClient admin, String address, String topic) {
        int listed =
                admin.timers()
                        .next(address, new ListTimersRequestHeader(topic, 0, MOST_LISTED, true))
                        .timers()
                        .size();
        return new Count(listed, listed < MOST_LISTED);
    }

    private static Count open(AdminClient admin, String address, String topic) {
        OpenTransactionList list = admin.transactions().oldest(address, 0, MOST_LISTED);
        return new Count(
                list.transactions().stream().filter(it -> it.topic().equals(topic)).count(),
                list.nextOffset() == OpenTransactionList.END);
    }

    private static Count sum(List<String> addresses, Function<String, Count> count) {
        return addresses.stream()
                .map(it -> Asked.of(it, () -> count.apply(it)).answer().orElse(new Count(0, false)))
                .reduce(
                        new Count(0, true),
                        (a, b) -> new Count(a.atLeast + b.atLeast, a.isExact && b.isExact));
    }
}
