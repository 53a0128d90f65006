package io.apogeemq.remoting.protocol.user;

import io.apogeemq.remoting.command.BoundHeader;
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
        implements BoundHeader {

    /** Without the secret. */
    @Override
    public String toString() {
        return "UpdateAccountRequestHeader[" + accessKey + "]";
    }
}
