package io.apogeemq.common.group;

import io.apogeemq.common.topic.Attribute;
import io.apogeemq.common.topic.Attribute.Values;
import io.apogeemq.common.topic.AttributeSchema;
import io.apogeemq.common.topic.TopicAttributes;
import io.apogeemq.common.topic.TopicName;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The attributes of consumer groups. Brokers also store unknown ones, which newer tools may set. */
public final class GroupAttributes {
    private static final int MAX_WARNINGS = 10;
    private static final Values<Boolean> SWITCH = Values.oneOf(List.of(true, false)).inAnyCase();
    private static final Values<Long> LIMIT =
            Values.number("a number, or -1 for no limit", -1, Integer.MAX_VALUE);

    public static final Attribute<String> ORDER =
            new Attribute<>(
                    KeyOrder.ATTRIBUTE,
                    Values.oneOf(List.of(KeyOrder.VALUE)),
                    "Pops each message group in order, and different ones in parallel.");
    public static final Attribute<Long> URGENT_SHARE =
            new Attribute<>(
                    "priority.factor",
                    Values.number("a percentage from 0 to 100", 0, 100),
                    "The share of pops that take urgent messages first. Without it, all do.");
    public static final Attribute<Duration> SUBSCRIPTION_WAIT =
            new Attribute<>(
                    "subscription.wait",
                    Values.duration(1),
                    "How long an ordered or lite pull queue waits for the member that wants its next message, if members filter differently. Without it, the queue waits until retention is near.");
    public static final Attribute<String> BIND_TOPIC =
            new Attribute<>(
                    LiteAttributes.BIND_TOPIC,
                    new Values<>(
                            "the name of a topic",
                            text ->
                                    Optional.of(text)
                                            .filter(it -> TopicName.problem(it).isEmpty())),
                    "The topic whose lite topics the group reads.");
    public static final Attribute<Long> CLIENT_QUOTA =
            new Attribute<>(
                    LiteAttributes.CLIENT_QUOTA, LIMIT, "The most lite topics of one client.");

    public static final AttributeSchema SCHEMA =
            new AttributeSchema(
                    List.of(
                            ORDER,
                            new Attribute<>(
                                    ClientGroup.ATTRIBUTE,
                                    SWITCH,
                                    "Gives each gRPC client every message that is sent after its start."),
                            URGENT_SHARE,
                            SUBSCRIPTION_WAIT,
                            TopicAttributes.MESSAGE_QUOTA,
                            TopicAttributes.BYTE_QUOTA,
                            BIND_TOPIC,
                            CLIENT_QUOTA,
                            new Attribute<>(
                                    LiteAttributes.MODEL,
                                    Values.oneOf(List.of("Shared", LiteAttributes.EXCLUSIVE)),
                                    "With Exclusive, a new subscriber takes a lite topic from the others."),
                            new Attribute<>(
                                    LiteAttributes.RESET_AT_EVICTION,
                                    SWITCH,
                                    "Resets a lite topic's offset when a subscriber takes it over."),
                            new Attribute<>(
                                    LiteAttributes.RESET_AT_UNSUBSCRIBE,
                                    SWITCH,
                                    "Resets a lite topic's offset when a client unsubscribes."),
                            new Attribute<>(LiteAttributes.MAX_EVENTS, LIMIT, "Has no effect."),
                            new Attribute<>(
                                    LiteAttributes.WILDCARD,
                                    new Values<>("any text", Optional::of),
                                    "The group reads all lite topics, without subscriptions.")));

    private GroupAttributes() {}

    /** A warning for each unknown attribute that changes set, as {@code +name} or {@code name}. */
    public static List<String> warnings(Map<String, String> changes) {
        return changes.keySet().stream()
                .filter(it -> !it.startsWith("-"))
                .map(it -> it.startsWith("+") ? it.substring(1) : it)
                .filter(it -> SCHEMA.find(it).isEmpty())
                .sorted()
                .limit(MAX_WARNINGS)
                .map(
                        it ->
                                "group attribute '%s' has no effect, since it %s"
                                        .formatted(it, SCHEMA.problem(it, "").orElseThrow()))
                .toList();
    }
}
