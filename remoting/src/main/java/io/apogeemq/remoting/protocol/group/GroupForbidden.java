package io.apogeemq.remoting.protocol.group;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.json.BoundBody;

/**
 * Whether a group may read a topic: body of the reply to UPDATE_AND_GET_GROUP_FORBIDDEN (353).
 *
 * <p>Source: wire spec, requests-admin, "Consumer groups and progress".
 */
public record GroupForbidden(
        String group, String topic, @Wire.Default(flag = true) boolean readable)
        implements BoundBody {
    /** Bit of {@link SubscriptionGroupTable#forbiddenTable}: the group may not read the topic. */
    public static final int READ = 1 << 2;
}
