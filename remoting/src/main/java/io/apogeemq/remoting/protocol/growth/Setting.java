package io.apogeemq.remoting.protocol.growth;

import io.apogeemq.common.group.GroupName;
import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.json.BoundBody;
import io.apogeemq.remoting.json.WireJson;
import java.util.List;

/**
 * A setting that must be on every broker of its topic or group. Only the feature that has declared its
 * kind reads the value. GET_SETTINGS (30073) and PUT_SETTINGS (30074) carry lists of them.
 *
 * @param kind for example "consume mode"
 * @param topic empty if it is for a group as a whole
 * @param group empty if it is for a topic as a whole
 * @param value empty: the topic or group exists, with the defaults
 */
public record Setting(
        String kind,
        @Wire.Sparse String topic,
        @Wire.Sparse String group,
        @Wire.Sparse String value)
        implements BoundBody {
    // The kinds that RocketMQ's tables have, too. Brokers list them for each topic and group.
    public static final String TOPIC = "attributes";
    public static final String GROUP = "settings";

    // In RocketMQ's table too, but listed only for the groups that have any.
    public static final String GROUP_QUOTA = "quota";
    public static final String GROUP_ATTRIBUTES = "other attributes";

    public boolean isDefault() {
        return value.isEmpty();
    }

    /** Whether it holds for its group whichever topics that reads. */
    public boolean isOfWholeGroup() {
        return topic.isEmpty() || topic.equals(GroupName.retryTopic(group));
    }

    /** Tells it from the others, for example "pause of group 'billing' in topic 'orders'". */
    public String name() {
        String ofGroup = group.isEmpty() ? " of" : " of group '" + group + "'";
        return topic.isEmpty()
                ? kind + ofGroup
                : kind + ofGroup + (group.isEmpty() ? "" : " in") + " topic '" + topic + "'";
    }

    public static List<Setting> listOf(byte[] body) {
        return WireJson.object(body).arrayOrEmpty("settings").toObjects(Setting.class);
    }

    public static byte[] toJson(List<Setting> all) {
        return WireJson.bytes(out -> out.beginObject().objects("settings", all).endObject());
    }
}
