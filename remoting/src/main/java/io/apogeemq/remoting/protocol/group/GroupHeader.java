package io.apogeemq.remoting.protocol.group;

import io.apogeemq.remoting.command.BoundHeader;

/**
 * Header of QUERY_TOPICS_BY_CONSUMER (343) and GET_SUBSCRIPTIONGROUP_CONFIG (352).
 *
 * <p>Source: wire spec, requests-admin, "Consumer groups and progress" and "Others".
 */
public record GroupHeader(String group) implements BoundHeader {}
