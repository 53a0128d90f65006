package io.apogeemq.simulation;

import io.apogeemq.common.group.SubscriptionGroupConfig;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.remoting.client.Caller;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.admin.ResetOffsetRequestHeader;
import io.apogeemq.remoting.protocol.group.DeleteSubscriptionGroupRequestHeader;
import io.apogeemq.remoting.protocol.group.SubscriptionGroupConfigJson;
import io.apogeemq.remoting.protocol.group.SubscriptionGroupTable;
import io.apogeemq.remoting.protocol.offset.ConsumerOffsetTable;
import io.apogeemq.remoting.protocol.topic.TopicConfigList;
import io.apogeemq.remoting.protocol.topic.TopicConfigTable;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Changes topics, groups and offsets while faults strike. A confirmed change is never undone, unless messages may be lost too,
 * and all brokers end with the same tables.
 *
 * <p>Each topic or group gets a few changes. After one whose outcome is unknown it is left alone, and may end either way.
 */
final class Administrator {
    private static final Logger log = LoggerFactory.getLogger(Administrator.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final String ABSENT = "absent";

    /** @param outcome as {@link #tables} shows it */
    private record Change(Supplier<RemotingCommand> request, String outcome) {}

    private final class Subject {
        private final String name = "S" + subjects.size();
        private final Deque<Change> planned = new ArrayDeque<>();
        private final Set<String> allowed = new TreeSet<>(Set.of(ABSENT));
        private final long since = time.now();
        private long confirmedAt = since; // its last change
    }

    private final Timeline time;
    private final SimulatedProcess process;
    private final Caller client;
    private final List<BrokerHost> brokers;
    private final Promises promises;
    private final List<Subject> subjects = new ArrayList<>();
    private boolean isStopped;

    Administrator(Timeline time, Network network, List<BrokerHost> brokers, Promises promises) {
        this.time = time;
        this.process = new SimulatedProcess(time, network, "127.0.4.4");
        this.client = process.client();
        this.brokers = brokers;
        this.promises = promises;
    }

    void start() {
        change(newSubject(), time.anyOf(brokers));
    }

    void stop() {
        isStopped = true;
    }

    private Subject newSubject() {
        Subject subject = new Subject();
        String name = subject.name;
        List<Change> life =
                time.oneIn(2)
                        ? List.of(
                                setTopic(name, 1),
                                setTopic(name, 2),
                                deleteTopic(name),
                                setTopic(name, 3))
                        : List.of(
                                setGroup(name, 1),
                                setGroup(name, 2),
                                reset(name, 2),
                                deleteGroup(name));
        subject.planned.addAll(life.subList(0, 1 + time.random().nextInt(life.size())));
        subjects.add(subject);
        return subject;
    }

    private static Change setTopic(String name, int queues) {
        byte[] body =
                new TopicConfigList(List.of(TopicConfig.of(name, queues, queues, 6))).toJson();
        return new Change(
                () ->
                        RemotingCommand.request(
                                RequestCode.UPDATE_AND_CREATE_TOPIC_LIST,
                                CommandHeader.EMPTY,
                                body),
                "queues " + queues);
    }

    private static Change deleteTopic(String name) {
        return new Change(
                () ->
                        RemotingCommand.request(
                                RequestCode.DELETE_TOPIC_IN_BROKER, out -> out.put("topic", name)),
                ABSENT);
    }

    private static Change setGroup(String name, int retries) {
        byte[] body =
                SubscriptionGroupConfigJson.toJson(
                        SubscriptionGroupConfig.builder(name).retryMaxTimes(retries).build());
        return new Change(
                () ->
                        RemotingCommand.request(
                                RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP,
                                CommandHeader.EMPTY,
                                body),
                "retries " + retries);
    }

    private static Change reset(String name, int retries) {
        var header = new ResetOffsetRequestHeader(Producers.TOPIC, name, 0, 0, 0, true);
        return new Change(
                () -> RemotingCommand.request(RequestCode.INVOKE_BROKER_TO_RESET_OFFSET, header),
                "retries " + retries + " at {0=0}");
    }

    private static Change deleteGroup(String name) {
        var header = new DeleteSubscriptionGroupRequestHeader(name, true);
        return new Change(
                () -> RemotingCommand.request(RequestCode.DELETE_SUBSCRIPTIONGROUP, header),
                ABSENT);
    }

    /** Stays with a broker as long as that confirms, as if its route were never updated. */
    private void change(Subject subject, BrokerHost broker) {
        if (isStopped) {
            return;
        }
        Change change = subject.planned.remove();
        subject.allowed.add(change.outcome);
        client.call(broker.address(), change.request.get(), TIMEOUT)
                .whenComplete(
                        (response, failure) -> {
                            // A remark warns that too few slaves have it.
                            boolean isConfirmed =
                                    failure == null
                                            && response.code() == ResponseCode.SUCCESS
                                            && Objects.toString(response.remark(), "").isEmpty();
                            if (isConfirmed) {
                                log.info(
                                        "confirmed {} {} by={}",
                                        subject.name,
                                        change.outcome,
                                        broker);
                                subject.confirmedAt = time.now();
                                subject.allowed.retainAll(Set.of(change.outcome));
                            }
                            process.after(
                                    time.upTo(2 * Timeline.SECOND),
                                    () ->
                                            change(
                                                    isConfirmed && !subject.planned.isEmpty()
                                                            ? subject
                                                            : newSubject(),
                                                    isConfirmed ? broker : time.anyOf(brokers)));
                        });
    }

    /** What is wrong with the tables; empty if nothing is. Waits. */
    String difference() {
        Map<String, String> ofMaster = tables(promises.master());
        for (Subject subject : subjects) {
            String found = ofMaster.getOrDefault(subject.name, ABSENT);
            if (!promises.mayBeLost(subject.since, subject.confirmedAt)
                    && !subject.allowed.contains(found)) {
                return "a confirmed change is undone: "
                        + subject.name
                        + " has "
                        + found
                        + ", not "
                        + subject.allowed;
            }
        }
        for (BrokerHost broker : brokers) {
            Map<String, String> own = tables(broker);
            if (!own.equals(ofMaster)) {
                return broker + " has other tables: " + own + ", not " + ofMaster;
            }
        }
        return "";
    }

    private Map<String, String> tables(BrokerHost broker) {
        Map<String, String> all = new TreeMap<>();
        TopicConfigTable.read(ask(broker, RequestCode.GET_ALL_TOPIC_CONFIG))
                .topics()
                .forEach((name, it) -> all.put(name, "queues " + it.readQueueNums()));
        SubscriptionGroupTable.read(ask(broker, RequestCode.GET_ALL_SUBSCRIPTIONGROUP_CONFIG))
                .groups()
                .forEach((name, it) -> all.put(name, "retries " + it.retryMaxTimes()));
        ConsumerOffsetTable.read(ask(broker, RequestCode.GET_ALL_CONSUMER_OFFSET))
                .offsetTable()
                .forEach(
                        (key, it) ->
                                all.merge(
                                        key.substring(key.indexOf('@') + 1),
                                        " at " + it,
                                        String::concat));
        all.keySet().retainAll(subjects.stream().map(it -> it.name).toList());
        return all;
    }

    private JsonObject ask(BrokerHost broker, int code) {
        return process.await(
                client.call(
                                broker.address(),
                                RemotingCommand.request(code, CommandHeader.EMPTY),
                                TIMEOUT)
                        .thenApply(response -> WireJson.object(response.bodyBytes()))
                        .exceptionally(failure -> WireJson.object("{}")));
    }
}
