package io.apogeemq.remoting.protocol.lite;

import io.apogeemq.remoting.command.BoundHeader;

/**
 * Header of NOTIFY_UNSUBSCRIBE_LITE (200073), which is one-way: another client of the group has taken the channel.
 *
 * <p>Source: lite topics spec, "Requests".
 */
public record UnsubscribeLiteHeader(String liteTopic, String consumerGroup, String clientId)
        implements BoundHeader {}
