package io.apogeemq.remoting.protocol.topic;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.command.BoundHeader;

/**
 * Header of UPDATE_AND_CREATE_TOPIC (17).
 *
 * <p>Source: wire spec, requests-admin, "UPDATE_AND_CREATE_TOPIC".
 */
public record CreateTopicRequestHeader(
        String topic,
        @Wire.Sparse String defaultTopic,
        int readQueueNums,
        int writeQueueNums,
        int perm,
        String topicFilterType, // SINGLE_TAG or MULTI_TAG
        @Wire.Default int topicSysFlag,
        boolean order,
        @Wire.Sparse String attributes, // +key=value,-key2
        boolean force)
        implements BoundHeader {}
