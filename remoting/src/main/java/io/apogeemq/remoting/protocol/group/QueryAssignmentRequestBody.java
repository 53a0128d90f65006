package io.apogeemq.remoting.protocol.group;

import io.apogeemq.common.group.MessageModel;
import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.json.BoundBody;
import io.apogeemq.remoting.json.WireEnum;

/**
 * Body of QUERY_ASSIGNMENT (400): a client asks for its queues of a topic.
 *
 * <p>Source: wire spec, requests-core, "QUERY_ASSIGNMENT".
 */
public record QueryAssignmentRequestBody(
        String topic,
        String consumerGroup,
        String clientId,
        @Wire.Default(text = "AVG") String strategyName, // AVG or AVG_BY_CIRCLE
        @Wire.Default @WireEnum.Of(WireEnum.MESSAGE_MODEL) MessageModel messageModel)
        implements BoundBody {}
