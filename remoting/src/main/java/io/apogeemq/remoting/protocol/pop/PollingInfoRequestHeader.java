package io.apogeemq.remoting.protocol.pop;

import io.apogeemq.remoting.command.BoundHeader;

/** Header of POLLING_INFO (200055): asks how many pops wait for this queue id, which may be -1. */
public record PollingInfoRequestHeader(String consumerGroup, String topic, int queueId)
        implements BoundHeader {}
