package io.apogeemq.broker.counters;

import static java.util.Objects.requireNonNull;

import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.group.ClientGroup;
import io.apogeemq.common.topic.LightQueueName;
import io.apogeemq.remoting.protocol.admin.BrokerStatsData;
import io.apogeemq.remoting.protocol.admin.BrokerStatsItem;
import io.apogeemq.remoting.protocol.lag.Failures;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * Counts messages sent to topics and delivered to groups, and computes their rates. A broker has
 * one for all its roles.
 *
 * <p>Hot: {@link #sent} and {@link #delivered} cost one or two hash lookups and a few atomic
 * additions, without lock or allocation.
 *
 * <p>Threads: any thread counts; one scheduler task calls {@link #sample} every ten seconds, which
 * visits only what changed.
 */
public final class BrokerStats {
    private static final char SEPARATOR = '@';
    private static final BrokerStatsItem NOTHING = new BrokerStatsItem(0, 0, 0);
    private static final Optional<BrokerStatsData> ZERO =
            Optional.of(new BrokerStatsData(NOTHING, NOTHING, NOTHING));

    private final Clock clock;
    private final String clusterName;
    private final long startedMillis;
    private final Queue<Traffic> changedTraffic = new ConcurrentLinkedQueue<>();
    private final ConcurrentMap<String, Inflow> intoTopics = new ConcurrentHashMap<>();
    private final ConcurrentMap<String, ConcurrentMap<String, Outflow>> outByGroup =
            new ConcurrentHashMap<>(); // group, topic
    private final ConcurrentMap<String, ConcurrentMap<String, LongAdder>> passedOn =
            new ConcurrentHashMap<>(); // group, topic
    private final Tally into;
    private final Tally out;
    private final Tally missed;
    private final LongAdder coldReads = new LongAdder();
    private final Latencies latencies = new Latencies();

    // written by the sampling task
    private volatile LocalDate today;
    private volatile DayStart startOfDay = new DayStart(0, 0);
    private volatile DayStart startOfYesterday = new DayStart(0, 0);
    private volatile UnaryOperator<String> parents = UnaryOperator.identity();

    /** Messages in and out since the broker started, at the beginning of a day. */
    public record DayStart(long sent, long delivered) {}

    public BrokerStats(String clusterName, Clock clock) {
        this.clusterName = requireNonNull(clusterName, "clusterName");
        this.clock = requireNonNull(clock, "clock");
        long now = clock.millis();
        this.startedMillis = now;
        this.into = new Tally(changedTraffic, now, Traffic.Scope.BROKER);
        this.out = new Tally(changedTraffic, now, Traffic.Scope.BROKER);
        this.missed = new Tally(changedTraffic, now, Traffic.Scope.BROKER);
        this.today = dayOf(now);
    }

    /** @param current the topic under which a light queue is counted; empty if it is gone */
    public void useParents(UnaryOperator<String> current) {
        parents = current;
    }

    /** When the broker started. A change of its role does not change that. */
    public long startedMillis() {
        return startedMillis;
    }

    /** Counts a stored message. Hot. */
    public void sent(String topic, MessageType type, int recordBytes) {
        inflow(topic).add(type, recordBytes);
        into.add(1, recordBytes);
    }

    /** Counts the records of a stored batch. Hot. */
    public void sent(String topic, long[] physicalOffsets, long endOffset) {
        inflow(topic).addBatch(physicalOffsets, endOffset);
        into.add(physicalOffsets.length, endOffset - physicalOffsets[0]);
    }

    /** Counts the messages of a packed batch. Hot. */
    public void sentPacked(String topic, int messages, int recordBytes) {
        inflow(topic).addPacked(messages, recordBytes);
        into.add(messages, recordBytes);
    }

    private Inflow inflow(String topic) {
        Inflow known = intoTopics.get(topic);
        return known != null
                ? known
                : intoTopics.computeIfAbsent(
                        topic.intern(), name -> new Inflow(changedTraffic, clock.millis()));
    }

    /** Counts a committed transaction, and its message. */
    public void committed(String topic, int recordBytes, long ageMillis) {
        sent(topic, MessageType.TRANSACTION, recordBytes);
        inflow(topic).committed(ageMillis);
    }

    /** Counts a transaction that its producer has rolled back. */
    public void rolledBack(String topic) {
        inflow(topic).rolledBack();
    }

    /** Counts messages delivered to a consumer group. Hot. */
    public void delivered(String group, String topic, int messages, long bytes) {
        outflow(group, topic).traffic.add(messages, bytes);
        out.add(messages, bytes);
    }

    /** Counts a message that a consumer has sent back, for a retry or as a dead letter. */
    public void sentBack(String group, String originTopic, int recordBytes) {
        outflow(group, originTopic).sentBack(this::newTraffic).add(1, recordBytes);
    }

    /** Counts a message that a group leaves unconsumed, in the topic whose offset passes it. */
    public void passedOn(String group, String storedTopic) {
        passedOn.computeIfAbsent(group, name -> new ConcurrentHashMap<>())
                .computeIfAbsent(storedTopic, name -> new LongAdder())
                .increment();
    }

    /** Counts a popped message that comes back because its invisible time has ended. */
    public void leaseExpired(String group, String topic, int recordBytes) {
        sentBack(group, topic, recordBytes);
        outflow(group, topic).leases(this::newTraffic).expired().add(1, 0);
    }

    /** Counts popped messages that a consumer has acknowledged. Hot. */
    public void acknowledged(String group, String topic, int messages) {
        Outflow outflow =
                LightQueueName.isLight(topic)
                        ? outflowOrNull(countedGroup(group), countedTopic(topic))
                        : outflowOrNull(ClientGroup.parentOf(group), topic);
        Outflow.Leases leases = outflow == null ? null : outflow.leasesOrNull();
        if (leases != null) {
            leases.acknowledged().add(messages, 0);
        }
    }

    /** Counts a message that has become a dead letter. */
    public void gaveUp(String group, String originTopic) {
        outflow(group, originTopic).gaveUp();
    }

    private Outflow outflow(String group, String topic) {
        if (!LightQueueName.isLight(topic)) {
            return outflowOf(ClientGroup.parentOf(group), topic);
        }
        return outflowOf(countedGroup(group), countedTopic(topic));
    }

    /** MQTT has such a group for each client. */
    private static String countedGroup(String group) {
        return LightQueueName.isLight(group) ? LightQueueName.PREFIX : group;
    }

    private String countedTopic(String lightQueue) {
        String parent = parents.apply(lightQueue);
        return parent.isEmpty() ? LightQueueName.PREFIX : parent;
    }

    private Outflow outflowOf(String group, String topic) {
        Outflow known = outflowOrNull(group, topic);
        return known != null
                ? known
                : outByGroup
                        .computeIfAbsent(group, name -> new ConcurrentHashMap<>())
                        .computeIfAbsent(topic, name -> new Outflow(newTraffic()));
    }

    private Outflow outflowOrNull(String group, String topic) {
        ConcurrentMap<String, Outflow> topics = outByGroup.get(group);
        return topics == null ? null : topics.get(topic);
    }

    /** Counts a pull of messages that are too old for the page cache. */
    public void readCold() {
        coldReads.increment();
    }

    /** Counts a pull without messages. Hot. */
    public void missed() {
        missed.add(0, 0);
    }

    /** Removes a deleted topic. */
    public void removeTopic(String topic) {
        intoTopics.remove(topic);
        outByGroup.values().forEach(topics -> topics.remove(topic));
        passedOn.values().forEach(topics -> topics.remove(topic));
    }

    /** Removes a deleted group. */
    public void removeGroup(String group) {
        outByGroup.remove(group);
        passedOn.remove(group);
    }

    /** Samples the counters that changed since the last call. */
    public void sample() {
        long now = clock.millis();
        List<Traffic> changed = new ArrayList<>();
        for (Traffic traffic = changedTraffic.poll();
                traffic != null;
                traffic = changedTraffic.poll()) {
            changed.add(traffic);
        }
        changed.forEach(traffic -> traffic.sample(now)); // some report themselves again
        latencies.sample();
        LocalDate day = dayOf(now);
        if (!day.equals(today)) {
            startOfYesterday = startOfDay;
            startOfDay = new DayStart(sentTotal(), deliveredTotal());
            today = day;
        }
    }

    /** Messages stored since the start. */
    public long sentTotal() {
        return into.sum(History.MESSAGES);
    }

    /** Requests that stored messages since the start. */
    public long sendRequests() {
        return into.sum(History.REQUESTS);
    }

    /** Bytes of messages stored since the start. */
    public long sentBytes() {
        return into.sum(History.BYTES);
    }

    /** Messages delivered since the start. */
    public long deliveredTotal() {
        return out.sum(History.MESSAGES);
    }

    /** Messages of a topic delivered to a group since the start. */
    public long deliveredTotal(String group, String topic) {
        Outflow outflow = outflowOrNull(group, topic);
        return outflow == null ? 0 : outflow.messages();
    }

    /** Messages that {@link #passedOn} has counted since the start. */
    public long passedOnTotal(String group, String topic) {
        Map<String, LongAdder> topics = passedOn.get(group);
        LongAdder count = topics == null ? null : topics.get(topic);
        return count == null ? 0 : count.sum();
    }

    /** The totals at the beginning of the day. */
    public DayStart startOfDay() {
        return startOfDay;
    }

    /** The totals at the beginning of the previous day. */
    public DayStart startOfYesterday() {
        return startOfYesterday;
    }

    /** Messages stored per second. */
    public Rates sendRates() {
        return into.rates(History.MESSAGES, clock.millis());
    }

    /** Messages delivered per second. */
    public Rates deliveryRates() {
        return out.rates(History.MESSAGES, clock.millis());
    }

    /** Pulls per second that found messages. */
    public Rates foundRates() {
        return out.rates(History.REQUESTS, clock.millis());
    }

    /** Pulls per second that found nothing. */
    public Rates missRates() {
        return missed.rates(History.REQUESTS, clock.millis());
    }

    /** Messages of a topic delivered to a group per second, over the last minute. */
    public double consumeRate(String group, String topic) {
        Outflow outflow = outflowOrNull(group, topic);
        return outflow == null ? 0 : perSecond(outflow.traffic);
    }

    /** Whether the group has got a message in the last 20 to 30 seconds. */
    public boolean hasDeliveredLately(String group) {
        Map<String, Outflow> topics = outByGroup.get(group);
        long now = clock.millis();
        return topics != null
                && topics.values().stream()
                        .anyMatch(it -> it.traffic.lately(History.MESSAGES, now).amount() > 0);
    }

    /**
     * In the last 20 seconds, minute, hour or day: the shortest of them with enough deliveries. A popped message
     * comes back only after its retry delay, so leases that have ended are also compared with each other.
     */
    public Failures failures(String group) {
        Map<String, Outflow> topics = outByGroup.get(group);
        if (topics == null
                || topics.values().stream().allMatch(it -> it.sentBackOrNull() == null)) {
            return Failures.NONE;
        }
        long now = clock.millis();
        List<Function<Traffic, History.Growth>> spans =
                List.of(
                        it -> it.lately(History.MESSAGES, now),
                        it -> it.inMinute(History.MESSAGES, now),
                        it -> it.inHour(History.MESSAGES, now),
                        it -> it.inDay(History.MESSAGES, now));
        for (var span : spans) {
            long delivered = 0;
            long failed = 0;
            long expired = 0;
            long ended = 0;
            for (Outflow outflow : topics.values()) {
                Traffic back = outflow.sentBackOrNull();
                failed += back == null ? 0 : span.apply(back).amount();
                long got = span.apply(outflow.traffic).amount();
                delivered += got;
                Outflow.Leases leases = outflow.leasesOrNull();
                long lapsed = leases == null ? 0 : span.apply(leases.expired()).amount();
                expired += lapsed;
                ended += leases == null ? got : lapsed + span.apply(leases.acknowledged()).amount();
            }
            var ofLeases = new Failures(ended, expired);
            if (ofLeases.areNearlyAll()) {
                return ofLeases;
            }
            if (delivered >= Failures.ENOUGH) {
                return new Failures(delivered, Math.min(failed, delivered));
            }
        }
        return Failures.NONE;
    }

    /** Messages sent to a topic per second, over the last minute. */
    public double sendRate(String topic) {
        Inflow inflow = intoTopics.get(topic);
        return inflow == null ? 0 : perSecond(inflow);
    }

    /** The same in bytes of the log. */
    public double sendByteRate(String topic) {
        Inflow inflow = intoTopics.get(topic);
        return inflow == null ? 0 : inflow.inMinute(History.BYTES, clock.millis()).perSecond();
    }

    private double perSecond(Traffic traffic) {
        return traffic.inMinute(History.MESSAGES, clock.millis()).perSecond();
    }

    /** The counters by topic: a live view. */
    public Map<String, Inflow> inflows() {
        return Collections.unmodifiableMap(intoTopics);
    }

    /** The counters by group and topic: a live view. */
    public Map<String, ? extends Map<String, Outflow>> outflows() {
        return Collections.unmodifiableMap(outByGroup);
    }

    public long coldReads() {
        return coldReads.sum();
    }

    public Latencies latencies() {
        return latencies;
    }

    /**
     * The statistic with that name and key, as tools request it. Without traffic it is zero if the
     * topic exists, since RocketMQ's exporter logs an error each minute for a missing one.
     */
    public Optional<BrokerStatsData> view(String name, String key, Predicate<String> isTopic) {
        int split = key.indexOf(SEPARATOR);
        String topic = split < 0 ? key : key.substring(0, split);
        Inflow in = intoTopics.get(key);
        Outflow got = split < 0 ? null : outflowOrNull(key.substring(split + 1), topic);
        int column = name.endsWith("_SIZE") ? History.BYTES : History.MESSAGES;
        Optional<BrokerStatsData> zeroOfTopic = ZERO.filter(any -> isTopic.test(key));
        Optional<BrokerStatsData> zeroOfGroup =
                ZERO.filter(any -> split > 0 && isTopic.test(topic));
        return switch (name) {
            case "TOPIC_PUT_NUMS", "TOPIC_PUT_SIZE" -> in == null ? zeroOfTopic : view(in, column);
            case "GROUP_GET_NUMS", "GROUP_GET_SIZE" ->
                    got == null ? zeroOfGroup : view(got.traffic, column);
            case "SNDBCK_PUT_NUMS" ->
                    got == null ? zeroOfGroup : view(got.sentBackOrNull(), column).or(() -> ZERO);
            case "BROKER_PUT_NUMS" -> view(ofBroker(key, into), column);
            case "BROKER_GET_NUMS" -> view(ofBroker(key, out), column);
            default -> Optional.empty();
        };
    }

    private Traffic ofBroker(String key, Traffic traffic) {
        return key.equals(clusterName) ? traffic : null;
    }

    private Optional<BrokerStatsData> view(Traffic traffic, int column) {
        if (traffic == null) {
            return Optional.empty();
        }
        long now = clock.millis();
        return Optional.of(
                new BrokerStatsData(
                        item(
                                traffic.inMinute(column, now),
                                traffic.inMinute(History.REQUESTS, now)),
                        item(traffic.inHour(column, now), traffic.inHour(History.REQUESTS, now)),
                        item(traffic.inDay(column, now), traffic.inDay(History.REQUESTS, now))));
    }

    private static BrokerStatsItem item(History.Growth growth, History.Growth requests) {
        double perRequest =
                requests.amount() == 0 ? 0 : (double) growth.amount() / requests.amount();
        return new BrokerStatsItem(growth.amount(), growth.perSecond(), perRequest);
    }

    private Tally newTraffic() {
        return new Tally(changedTraffic, clock.millis(), Traffic.Scope.PART);
    }

    private static LocalDate dayOf(long millis) {
        return LocalDate.ofInstant(Instant.ofEpochMilli(millis), ZoneId.systemDefault());
    }
}
