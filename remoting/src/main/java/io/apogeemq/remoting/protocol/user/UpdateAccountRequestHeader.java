package io.apogeemq.remoting.protocol.user;

import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.HeaderFields;
import io.apogeemq.remoting.command.HeaderWriter;
import java.util.Optional;

/**
 * Header of UPDATE_AND_CREATE_ACL_CONFIG (50). What is absent stays as it is.
 *
 * @param topicPerms like {@code a=PUB,b=PUB|SUB}
 */
public record UpdateAccountRequestHeader(
        String accessKey,
        Optional<String> secretKey,
        Optional<String> whiteRemoteAddress,
        boolean admin,
        Optional<String> defaultTopicPerm,
        Optional<String> defaultGroupPerm,
        Optional<String> topicPerms,
        Optional<String> groupPerms)
        implements CommandHeader {

    public static UpdateAccountRequestHeader read(HeaderFields in) {
        return new UpdateAccountRequestHeader(
                in.requireString("accessKey"),
                Optional.ofNullable(in.stringOrNull("secretKey")),
                Optional.ofNullable(in.stringOrNull("whiteRemoteAddress")),
                in.booleanOr("admin", false),
                Optional.ofNullable(in.stringOrNull("defaultTopicPerm")),
                Optional.ofNullable(in.stringOrNull("defaultGroupPerm")),
                Optional.ofNullable(in.stringOrNull("topicPerms")),
                Optional.ofNullable(in.stringOrNull("groupPerms")));
    }

    @Override
    public void write(HeaderWriter out) {
        out.put("accessKey", accessKey);
        secretKey.ifPresent(it -> out.put("secretKey", it));
        whiteRemoteAddress.ifPresent(it -> out.put("whiteRemoteAddress", it));
        out.put("admin", admin);
        defaultTopicPerm.ifPresent(it -> out.put("defaultTopicPerm", it));
        defaultGroupPerm.ifPresent(it -> out.put("defaultGroupPerm", it));
        topicPerms.ifPresent(it -> out.put("topicPerms", it));
        groupPerms.ifPresent(it -> out.put("groupPerms", it));
    }

    /** Without the secret. */
    @Override
    public String toString() {
        return "UpdateAccountRequestHeader[" + accessKey + "]";
    }
}
