package io.apogeemq.remoting.protocol.group;

import io.apogeemq.common.group.GroupRetryPolicy;
import io.apogeemq.common.group.GroupStart;
import io.apogeemq.common.group.SubscriptionGroupConfig;
import io.apogeemq.common.group.SubscriptionGroupConfig.Subscription;
import io.apogeemq.remoting.json.JsonBody;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.json.JsonOut;
import io.apogeemq.remoting.json.JsonValue;
import io.apogeemq.remoting.json.WireEnum;
import io.apogeemq.remoting.json.WireJson;
import java.util.Set;
import java.util.TreeSet;

/**
 * The JSON form of a {@link SubscriptionGroupConfig}, on the wire and in subscriptionGroup.json.
 *
 * <p>Source: wire spec, requests-admin, "UPDATE_AND_CREATE_SUBSCRIPTIONGROUP". Absent members, as
 * in 4.x, have the defaults of a new group.
 */
public final class SubscriptionGroupConfigJson {

    /** Our own member, which RocketMQ and earlier releases skip. */
    public static final String START = "firstStart";

    private static final String EXPONENTIAL = "EXPONENTIAL";

    private SubscriptionGroupConfigJson() {}

    /** Returns a body that writes the config. */
    public static JsonBody body(SubscriptionGroupConfig config) {
        return out -> write(out, config);
    }

    /** Encodes the config. */
    public static byte[] toJson(SubscriptionGroupConfig config) {
        return body(config).toJson();
    }

    public static SubscriptionGroupConfig fromJson(byte[] body) {
        return read(WireJson.object(body));
    }

    public static SubscriptionGroupConfig read(JsonObject in) {
        return read(in, SubscriptionGroupConfig.named(in.requireString("groupName")));
    }

    /** The same with these values for absent members, except for the attributes. */
    public static SubscriptionGroupConfig read(JsonObject in, SubscriptionGroupConfig defaults) {
        return new SubscriptionGroupConfig(
                in.requireString("groupName"),
                in.booleanOr("consumeEnable", defaults.consumeEnable()),
                in.booleanOr("consumeFromMinEnable", defaults.consumeFromMinEnable()),
                in.booleanOr("consumeBroadcastEnable", defaults.consumeBroadcastEnable()),
                in.booleanOr("consumeMessageOrderly", defaults.consumeMessageOrderly()),
                in.intOr("retryQueueNums", defaults.retryQueueNums()),
                in.intOr("retryMaxTimes", defaults.retryMaxTimes()),
                in.optional("groupRetryPolicy", SubscriptionGroupConfigJson::readPolicy)
                        .orElse(defaults.groupRetryPolicy()),
                in.longOr("brokerId", defaults.brokerId()),
                in.longOr("whichBrokerWhenConsumeSlowly", defaults.whichBrokerWhenConsumeSlowly()),
                in.booleanOr(
                        "notifyConsumerIdsChangedEnable",
                        defaults.notifyConsumerIdsChangedEnable()),
                in.intOr("groupSysFlag", defaults.groupSysFlag()),
                in.intOr("consumeTimeoutMinute", defaults.consumeTimeoutMinute()),
                in.has("subscriptionDataSet")
                        ? in.arrayOrEmpty("subscriptionDataSet")
                                .toObjects(SubscriptionGroupConfigJson::readSubscription)
                        : defaults.subscriptionDataSet(),
                in.objectOrEmpty("attributes").toTexts(),
                in.has(START) ? readStart(in) : defaults.start());
    }

    /** Reads the member {@link #START} of an object. */
    public static GroupStart readStart(JsonObject in) {
        JsonObject start = in.objectOrEmpty(START);
        return new GroupStart(
                start.longOr("created", 0),
                start.longOr("began", 0),
                start.longOr("end", 0),
                Set.copyOf(start.arrayOrEmpty("topics").toStrings()));
    }

    /** Writes that member into an open object, unless there is nothing to tell. */
    public static void writeStart(JsonOut out, GroupStart start) {
        if (start.equals(GroupStart.NONE)) {
            return;
        }
        out.name(START).beginObject().member("created", start.createdMillis());
        if (start.hasBegun()) {
            out.member("began", start.beganMillis())
                    .member("end", start.endMillis())
                    .strings("topics", new TreeSet<>(start.topics()));
        }
        out.endObject();
    }

    private static GroupRetryPolicy readPolicy(JsonObject in) {
        if (EXPONENTIAL.equals(WireEnum.RETRY_POLICY.nameOr(in, "type", ""))) {
            JsonObject waits = in.objectOrEmpty("exponentialRetryPolicy");
            return new GroupRetryPolicy.Exponential(
                    waits.longOr("initial", 5_000),
                    waits.longOr("max", 7_200_000),
                    waits.longOr("multiplier", 2));
        }
        return new GroupRetryPolicy.Customized(
                in.objectOrEmpty("customizedRetryPolicy")
                        .arrayOrEmpty("next")
                        .toList(JsonValue::asLong));
    }

    private static Subscription readSubscription(JsonObject in) {
        return new Subscription(
                in.requireString("topic"),
                in.stringOr("expressionType", "TAG"),
                in.stringOr("expression", ""),
                in.longOr("version", 0));
    }

    public static void write(JsonOut out, SubscriptionGroupConfig config) {
        out.beginObject()
                .texts("attributes", config.attributes())
                .member("brokerId", config.brokerId())
                .member("consumeBroadcastEnable", config.consumeBroadcastEnable())
                .member("consumeEnable", config.consumeEnable())
                .member("consumeFromMinEnable", config.consumeFromMinEnable())
                .member("consumeMessageOrderly", config.consumeMessageOrderly())
                .member("consumeTimeoutMinute", config.consumeTimeoutMinute())
                .member("groupName", config.groupName())
                .member("groupRetryPolicy", value -> writePolicy(value, config.groupRetryPolicy()))
                .member("groupSysFlag", config.groupSysFlag())
                .member("notifyConsumerIdsChangedEnable", config.notifyConsumerIdsChangedEnable())
                .member("retryMaxTimes", config.retryMaxTimes())
                .member("retryQueueNums", config.retryQueueNums());
        writeStart(out, config.start());
        if (!config.subscriptionDataSet().isEmpty()) {
            out.name("subscriptionDataSet").beginArray();
            config.subscriptionDataSet().forEach(value -> writeSubscription(out, value));
            out.endArray();
        }
        out.member("whichBrokerWhenConsumeSlowly", config.whichBrokerWhenConsumeSlowly())
                .endObject();
    }

    private static void writePolicy(JsonOut out, GroupRetryPolicy policy) {
        out.beginObject();
        if (policy instanceof GroupRetryPolicy.Customized customized) {
            if (!customized.nextMillis().isEmpty()) {
                out.name("customizedRetryPolicy")
                        .beginObject()
                        .integers("next", customized.nextMillis())
                        .endObject();
            }
        } else if (policy instanceof GroupRetryPolicy.Exponential exponential) {
            out.name("exponentialRetryPolicy")
                    .beginObject()
                    .member("initial", exponential.initialMillis())
                    .member("max", exponential.maxMillis())
                    .member("multiplier", exponential.multiplier())
                    .endObject();
        } else {
            throw new AssertionError("unknown retry policy " + policy);
        }
        out.member("type", policy.type()).endObject();
    }

    private static void writeSubscription(JsonOut out, Subscription subscription) {
        out.beginObject()
                .member("expression", subscription.expression())
                .member("expressionType", subscription.expressionType())
                .member("topic", subscription.topic())
                .member("version", subscription.version())
                .endObject();
    }
}
