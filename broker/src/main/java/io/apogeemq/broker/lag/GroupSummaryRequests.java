package io.apogeemq.broker.lag;

import io.apogeemq.broker.core.Core;
import io.apogeemq.broker.counters.BrokerStats;
import io.apogeemq.broker.group.ConsumerGroup;
import io.apogeemq.broker.group.GroupFeature;
import io.apogeemq.broker.retry.deadletter.LetterTable;
import io.apogeemq.broker.topic.TopicConfigs;
import io.apogeemq.common.group.GroupName;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.access.Sight;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.lag.GetLagRequestHeader;
import io.apogeemq.remoting.protocol.lag.GroupSummaries;
import io.apogeemq.remoting.protocol.lag.GroupSummary;
import io.apogeemq.remoting.protocol.lag.GroupSummary.Letters;
import io.apogeemq.remoting.protocol.lag.Lag;
import io.apogeemq.remoting.protocol.lag.Symptom;
import io.apogeemq.remoting.protocol.lag.Throughput;
import io.apogeemq.remoting.protocol.lag.TopicLag;
import io.apogeemq.remoting.protocol.lag.TopicShare;
import io.apogeemq.remoting.protocol.pop.TopicMark;
import io.apogeemq.remoting.protocol.redrive.LetterQueue;
import io.apogeemq.remoting.protocol.redrive.LetterState;
import io.apogeemq.remoting.server.Reply;
import io.apogeemq.store.MessageReads;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/**
 * LIST_GROUP_SUMMARIES (30095): a row for each group of applications, so that a list of thousands
 * needs no request for each.
 *
 * <p>Threads: the admin executor.
 */
final class GroupSummaryRequests {
    /** Groups and their topics in one answer. */
    private static final int NAMES_PER_PAGE = 4_000;

    private final LagCalculator calculator;
    private final GroupFeature groups;
    private final TopicConfigs topics;
    private final MessageReads store;
    private final BrokerStats stats;
    private final LetterTable letters;
    private final BiFunction<String, List<TopicLag>, List<Symptom>> symptoms;

    GroupSummaryRequests(
            Core core,
            LagCalculator calculator,
            LetterTable letters,
            BiFunction<String, List<TopicLag>, List<Symptom>> symptoms) {
        this.symptoms = symptoms;
        this.calculator = calculator;
        this.letters = letters;
        this.groups = core.groups();
        this.topics = core.topics().configs();
        this.store = core.host().store();
        this.stats = core.stats().counters();
    }

    /** Handles the request. */
    void list(RemotingCommand request, Reply reply) {
        reply.succeedWith(
                page(
                        request.fields().as(GetLagRequestHeader.class).afterGroup(),
                        reply.rights().sight()));
    }

    private GroupSummaries page(String afterGroup, Sight sight) {
        LagCalculator.Reading reading = calculator.read(true);
        List<GroupSummary> rows = new ArrayList<>();
        int names = 0;
        for (String group : namesAfter(afterGroup, sight)) {
            if (names >= NAMES_PER_PAGE || (names > 0 && reading.hasReadMuch())) {
                return new GroupSummaries(rows, false);
            }
            GroupSummary row = summary(reading, group);
            rows.add(row);
            names += 1 + row.topics().size();
        }
        return new GroupSummaries(rows, true);
    }

    /** Dead letters can outlast their group. */
    private List<String> namesAfter(String last, Sight sight) {
        Stream<String> withLetters =
                topics.names()
                        .filter(it -> TopicName.isDeadLetter(it) && store.maxOffset(it, 0) > 0)
                        .flatMap(it -> GroupName.ofRetryOrDeadLetterTopic(it).stream());
        return Stream.concat(groups.configs().names().stream(), withLetters)
                .filter(
                        it ->
                                it.compareTo(last) > 0
                                        && !GroupName.isSystem(it)
                                        && sight.hasGroup(it))
                .sorted()
                .distinct()
                .toList();
    }

    private GroupSummary summary(LagCalculator.Reading reading, String group) {
        ConsumerGroup members = groups.consumers().find(group);
        String retries = GroupName.retryTopic(group);
        List<TopicLag> lags = reading.ofGroup(group);
        double consumeTps =
                lags.stream().mapToDouble(it -> stats.consumeRate(group, it.topic())).sum();
        SortedSet<String> consumed = new TreeSet<>(members.subscriptions().keySet());
        lags.forEach(lag -> consumed.add(lag.topic()));
        consumed.removeIf(
                topic -> topic.equals(retries) || TopicMark.isPopRetryTopic(group, topic));

        // Only with members: the group may share again on other brokers, whose lag this would hide.
        boolean broadcasts = members.hasMembers() && groups.broadcasting().contains(group);
        return new GroupSummary(
                group,
                List.copyOf(consumed),
                Lag.sum(lags.stream().map(TopicLag::lag)),
                OptionalLong.of(members.members().size()),
                consumeTps,
                lags.stream().anyMatch(TopicLag::isPaused),
                broadcasts,
                deadLetters(group),
                symptoms.apply(group, lags),
                broadcasts
                        ? Optional.of(broadcast(group, consumed))
                        : Throughput.sum(lags.stream().map(TopicLag::throughput)),
                TopicShare.of(lags));
    }

    /** Such members commit nothing here, so their deliveries count. */
    private Throughput broadcast(String group, Set<String> consumed) {
        return new Throughput(
                consumed.stream().mapToDouble(stats::sendRate).sum(),
                consumed.stream().mapToDouble(topic -> stats.consumeRate(group, topic)).sum());
    }

    private Letters deadLetters(String group) {
        String topic = GroupName.deadLetterTopic(group);
        LetterQueue queue = letters.of(group);
        return queue.stored() == 0
                ? Letters.NONE
                : new Letters(
                        queue.stored(),
                        calculator.timeAtEnd(topic, 0, queue.minOffset()),
                        calculator.timeAtEnd(topic, 0, queue.maxOffset() - 1),
                        queue.count(LetterState.OPEN),
                        true);
    }
}
