package io.apogeemq.admin.operations.metadata;

import io.apogeemq.common.group.GroupAttributes;
import io.apogeemq.common.group.GroupStart;
import io.apogeemq.common.group.SubscriptionGroupConfig;
import io.apogeemq.common.topic.Attribute;
import io.apogeemq.common.topic.Attribute.Values;
import io.apogeemq.common.topic.AttributeSchema;
import io.apogeemq.common.topic.TopicAttributes;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.common.topic.TopicFilterType;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * A key of a topic or group in a YAML file, with the way to read and to set it.
 *
 * @param <C> the settings of a topic or of a group
 * @param getter returns the text for a file; nothing for an attribute that is not set
 * @param setter takes a valid text
 */
public record Field<C>(
        String name,
        Values<?> values,
        Function<C, Optional<String>> getter,
        BiFunction<C, String, C> setter) {
    static final Values<Boolean> SWITCH = Values.oneOf(List.of(true, false)).inAnyCase();
    public static final String QUEUES = "queues";
    public static final String CREATED = "createdMillis";

    private static final Values<Integer> COUNT = number(0, Integer.MAX_VALUE);
    private static final Values<Long> BROKER_ID =
            Values.number("the id of a broker", 0, Long.MAX_VALUE);

    public static final List<Field<TopicConfig>> OF_TOPICS =
            withAttributes(
                    List.of(
                            of(
                                    QUEUES,
                                    number(1, 65_536),
                                    TopicConfig::writeQueueNums,
                                    (topic, count) -> topic.withQueueNums(count, count)),
                            of("order", SWITCH, TopicConfig::order, TopicConfig::withOrder),
                            of("perm", number(0, 7), TopicConfig::perm, TopicConfig::withPerm),
                            of(
                                    "topicFilterType",
                                    Values.oneOf(List.of(TopicFilterType.values())),
                                    TopicConfig::topicFilterType,
                                    TopicConfig::withTopicFilterType),
                            of(
                                    "topicSysFlag",
                                    COUNT,
                                    TopicConfig::topicSysFlag,
                                    TopicConfig::withTopicSysFlag)),
                    TopicAttributes.SCHEMA,
                    TopicConfig::attributes,
                    TopicConfig::withAttributes);

    public static final List<Field<SubscriptionGroupConfig>> OF_GROUPS =
            withAttributes(
                    List.of(
                            ofGroup(
                                    "retryMaxTimes",
                                    COUNT,
                                    SubscriptionGroupConfig::retryMaxTimes,
                                    SubscriptionGroupConfig.Builder::retryMaxTimes),
                            ofGroup(
                                    "retryQueueNums",
                                    number(0, 65_536),
                                    SubscriptionGroupConfig::retryQueueNums,
                                    SubscriptionGroupConfig.Builder::retryQueueNums),
                            ofGroup(
                                    "consumeEnable",
                                    SWITCH,
                                    SubscriptionGroupConfig::consumeEnable,
                                    SubscriptionGroupConfig.Builder::consumeEnable),
                            ofGroup(
                                    "consumeMessageOrderly",
                                    SWITCH,
                                    SubscriptionGroupConfig::consumeMessageOrderly,
                                    SubscriptionGroupConfig.Builder::consumeMessageOrderly),
                            ofGroup(
                                    "consumeBroadcastEnable",
                                    SWITCH,
                                    SubscriptionGroupConfig::consumeBroadcastEnable,
                                    SubscriptionGroupConfig.Builder::consumeBroadcastEnable),
                            ofGroup(
                                    "consumeFromMinEnable",
                                    SWITCH,
                                    SubscriptionGroupConfig::consumeFromMinEnable,
                                    SubscriptionGroupConfig.Builder::consumeFromMinEnable),
                            ofGroup(
                                    "notifyConsumerIdsChangedEnable",
                                    SWITCH,
                                    SubscriptionGroupConfig::notifyConsumerIdsChangedEnable,
                                    SubscriptionGroupConfig.Builder
                                            ::notifyConsumerIdsChangedEnable),
                            ofGroup(
                                    "consumeTimeoutMinute",
                                    COUNT,
                                    SubscriptionGroupConfig::consumeTimeoutMinute,
                                    SubscriptionGroupConfig.Builder::consumeTimeoutMinute),
                            ofGroup(
                                    "brokerId",
                                    BROKER_ID,
                                    SubscriptionGroupConfig::brokerId,
                                    SubscriptionGroupConfig.Builder::brokerId),
                            ofGroup(
                                    "whichBrokerWhenConsumeSlowly",
                                    BROKER_ID,
                                    SubscriptionGroupConfig::whichBrokerWhenConsumeSlowly,
                                    SubscriptionGroupConfig.Builder::whichBrokerWhenConsumeSlowly),
                            ofGroup(
                                    "groupSysFlag",
                                    COUNT,
                                    SubscriptionGroupConfig::groupSysFlag,
                                    SubscriptionGroupConfig.Builder::groupSysFlag),
                            ofGroup(
                                    "retryPolicy",
                                    RetryPolicyText.VALUES,
                                    it -> RetryPolicyText.of(it.groupRetryPolicy()),
                                    SubscriptionGroupConfig.Builder::groupRetryPolicy),
                            // It counts only when the group is created, so no broker differs in it.
                            new Field<>(
                                    CREATED,
                                    Values.number("milliseconds since 1970", 1, Long.MAX_VALUE),
                                    group -> Optional.empty(),
                                    Field::createdAt)),
                    GroupAttributes.SCHEMA,
                    SubscriptionGroupConfig::attributes,
                    (group, all) -> group.toBuilder().attributes(all).build());

    /** Another spelling of the present value, such as 120m for 2h, changes nothing. */
    public C set(C config, String text) {
        boolean isSame =
                getter.apply(config).flatMap(values.parser()).equals(values.parser().apply(text));
        return isSame ? config : setter.apply(config, text);
    }

    private static SubscriptionGroupConfig createdAt(SubscriptionGroupConfig group, String millis) {
        return group.toBuilder().start(GroupStart.createdAt(Long.parseLong(millis))).build();
    }

    static Values<Integer> number(int min, int max) {
        Values<Long> longs = Values.number("a number from " + min + " to " + max, min, max);
        return new Values<>(
                longs.expected(), text -> longs.parser().apply(text).map(Long::intValue));
    }

    private static <C, T> Field<C> of(
            String name, Values<T> values, Function<C, Object> getter, BiFunction<C, T, C> setter) {
        return new Field<>(
                name,
                values,
                config -> Optional.of(getter.apply(config).toString()),
                (config, text) -> setter.apply(config, values.parser().apply(text).orElseThrow()));
    }

    private static <T> Field<SubscriptionGroupConfig> ofGroup(
            String name,
            Values<T> values,
            Function<SubscriptionGroupConfig, Object> getter,
            BiFunction<SubscriptionGroupConfig.Builder, T, SubscriptionGroupConfig.Builder>
                    setter) {
        return of(
                name,
                values,
                getter,
                (group, value) -> setter.apply(group.toBuilder(), value).build());
    }

    private static <C> List<Field<C>> withAttributes(
            List<Field<C>> own,
            AttributeSchema schema,
            Function<C, Map<String, String>> getter,
            BiFunction<C, Map<String, String>, C> setter) {
        List<Field<C>> fields = new ArrayList<>(own);
        for (Attribute<?> attribute : schema.all()) {
            String name = attribute.name();
            fields.add(
                    new Field<>(
                            name,
                            attribute.values(),
                            config -> Optional.ofNullable(getter.apply(config).get(name)),
                            (config, text) -> {
                                Map<String, String> all = new HashMap<>(getter.apply(config));
                                all.put(name, attribute.stored(text));
                                return setter.apply(config, all);
                            }));
        }
        return List.copyOf(fields);
    }
}
