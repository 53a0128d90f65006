package io.apogeemq.simulation;

import io.apogeemq.common.message.RecordDecoder;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.protocol.offset.UpdateConsumerOffsetRequestHeader;
import io.apogeemq.remoting.protocol.query.MessageEvent;
import io.apogeemq.remoting.protocol.query.MessageEvent.Kind;
import io.apogeemq.remoting.protocol.query.QueryMessageRequestHeader;
import io.apogeemq.remoting.protocol.query.ViewMessageRequestHeader;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Asks for the histories of messages while faults strike, and compares them with what the consumers have done. When
 * the faults are over, only a pull from a slave may be unknown.
 */
final class Historian {

    /** The simulation usually has no index, and so no notes. */
    static final String[] SETTINGS = {
        "messageIndexEnable=true", "maxHashSlotNum=256", "maxIndexNum=4000"
    };

    /** It has an offset, and never reads. */
    private static final String IDLE_GROUP = "idle";

    private static final Set<String> REASONS =
            Set.of("other-term", "slave", "dropped", "no-index", "expired");

    private final Timeline time;
    private final RoutedClient client;
    private final List<BrokerHost> brokers;
    private final Promises promises;
    private final Reader reader;
    private final List<Poppers> poppers;
    private boolean isStopped;

    Historian(
            Timeline time,
            Network network,
            List<BrokerHost> brokers,
            Promises promises,
            Reader reader,
            List<Poppers> poppers) {
        this.time = time;
        this.client =
                new RoutedClient(time, network, new SimulatedProcess(time, network, "127.0.4.20"));
        this.brokers = brokers;
        this.promises = promises;
        this.reader = reader;
        this.poppers = poppers;
    }

    void start() {
        client.repeat(
                Timeline.SECOND / 4,
                () -> {
                    List<String> names = promises.names();
                    if (!names.isEmpty()) {
                        int back = time.random().nextInt(Math.min(names.size(), 15));
                        ask(
                                time.oneIn(4) ? time.anyOf(brokers) : promises.master(),
                                names.get(names.size() - 1 - back));
                    }
                    return !isStopped;
                });
    }

    /** Call when the faults are over, while messages are still sent. */
    void watchCalm() {
        isStopped = true;
        var offset = new UpdateConsumerOffsetRequestHeader(IDLE_GROUP, Producers.TOPIC, 0, 0);
        // A master that has just been elected may still refuse it.
        for (int tries = 0;
                client.call(promises.master().address(), RequestCode.UPDATE_CONSUMER_OFFSET, offset)
                        .filter(RoutedClient::isSuccess)
                        .isEmpty();
                tries++) {
            time.check(tries < 20, () -> "no master takes a commit");
            time.sleep(Timeline.SECOND / 2);
        }
        time.sleep(3 * Timeline.SECOND); // for the answers to earlier sends
        int terms = promises.terms();
        Set<String> before = Set.copyOf(promises.names());
        time.sleep(4 * Timeline.SECOND);
        int checked = 0;
        for (String name : promises.names()) {
            if (!before.contains(name) && name.startsWith("P")) {
                Set<String> acknowledged = groups(it -> it.hasAcknowledged(name));
                boolean isPulledAtMaster = reader.hasPulledAtMaster(name);
                List<MessageEvent> events = ask(promises.master(), name);
                if (promises.terms() == terms && !events.isEmpty()) {
                    checkCalm(name, events, acknowledged, isPulledAtMaster);
                    checked++;
                }
            }
        }
        time.check(checked > 0 || promises.terms() != terms, () -> "no history was told");
    }

    private void checkCalm(
            String name,
            List<MessageEvent> events,
            Set<String> acknowledged,
            boolean isPulledAtMaster) {
        Supplier<String> told = () -> "without a fault, the history of " + name + " is " + events;
        for (MessageEvent event : events) {
            time.check(
                    event.kind() != Kind.UNKNOWN
                            || (event.group().equals(Reader.GROUP)
                                    && event.texts().get("reason").equals("slave")),
                    told);
        }
        time.check(has(events, IDLE_GROUP, Kind.NOT_FETCHED), told);
        time.check(!isPulledAtMaster || has(events, Reader.GROUP, Kind.FETCHED), told);
        acknowledged.forEach(
                group ->
                        time.check(
                                has(events, group, Kind.FETCHED)
                                        && has(events, group, Kind.ACKNOWLEDGED),
                                told));
    }

    /** Checks the history that a broker tells, if it does. */
    private List<MessageEvent> ask(BrokerHost broker, String name) {
        Set<String> received = groups(it -> it.hasReceived(name));
        if (!reader.hasSkipped(name)) {
            received.add(Reader.GROUP);
        }
        var search =
                new QueryMessageRequestHeader(
                        Producers.TOPIC, name, 1, 0, Long.MAX_VALUE, true, "");
        List<MessageEvent> events =
                client.call(broker.address(), RequestCode.FIND_MESSAGES, search)
                        .filter(RoutedClient::isSuccess)
                        .flatMap(it -> RecordDecoder.decodeAll(it.bodyBytes()).stream().findFirst())
                        .flatMap(
                                it ->
                                        client.call(
                                                broker.address(),
                                                RequestCode.GET_MESSAGE_HISTORY,
                                                new ViewMessageRequestHeader(
                                                        "", it.physicalOffset())))
                        .filter(RoutedClient::isSuccess)
                        .map(it -> MessageEvent.listFromJson(it.bodyBytes()))
                        .orElse(List.of());
        for (MessageEvent event : events) {
            String group = event.group();
            boolean isTrue =
                    switch (event.kind()) {
                        case NOT_FETCHED, LEFT_BEHIND ->
                                !received.contains(group) || isOfRetry(events, group);
                        case ACKNOWLEDGED -> groups(it -> it.hasProcessed(name)).contains(group);
                        case FETCHED -> isOf(group, event.texts().get("address"));
                        case PASSED_OVER, SKIPPED, PUT_OFF -> false; // nobody does that
                        case UNKNOWN -> REASONS.contains(event.texts().get("reason"));
                        default -> true;
                    };
            time.check(
                    isTrue,
                    () ->
                            broker
                                    + " tells "
                                    + event
                                    + " of "
                                    + name
                                    + ", which "
                                    + received
                                    + " have got: "
                                    + events);
        }
        return events;
    }

    /** The group has had the message, and the history says so. What it has not fetched is the retry. */
    private static boolean isOfRetry(List<MessageEvent> events, String group) {
        return has(events, group, Kind.RETRIED);
    }

    /** A simulated connection does not tell for whom a slave passes a pop on. */
    private boolean isOf(String group, String address) {
        return address.equals(hostOf(group))
                || (!group.equals(Reader.GROUP)
                        && brokers.stream().anyMatch(it -> it.ip().equals(address)));
    }

    private static String hostOf(String group) {
        return Stream.of(Poppers.Order.values())
                .filter(it -> it.group.equals(group))
                .map(it -> it.host)
                .findAny()
                .orElse(Reader.HOST);
    }

    private Set<String> groups(Predicate<Poppers> which) {
        return poppers.stream()
                .filter(which)
                .map(Poppers::group)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static boolean has(List<MessageEvent> events, String group, Kind kind) {
        return events.stream().anyMatch(it -> it.kind() == kind && it.group().equals(group));
    }
}
