package io.apogeemq.grpc.call;

import apache.rocketmq.v2.AckMessageRequest;
import apache.rocketmq.v2.ChangeInvisibleDurationRequest;
import apache.rocketmq.v2.EndTransactionRequest;
import apache.rocketmq.v2.ForwardMessageToDeadLetterQueueRequest;
import apache.rocketmq.v2.HeartbeatRequest;
import apache.rocketmq.v2.QueryAssignmentRequest;
import apache.rocketmq.v2.QueryRouteRequest;
import apache.rocketmq.v2.RecallMessageRequest;
import apache.rocketmq.v2.ReceiveMessageRequest;
import apache.rocketmq.v2.SendMessageRequest;
import apache.rocketmq.v2.SyncLiteSubscriptionRequest;

/** The topic and the group of a call, for the count of refusals; empty where it names none. */
record CallNames(String topic, String group) {
    /** @param request null if the call was refused before it arrived */
    static CallNames of(Object request) {
        if (request instanceof SendMessageRequest it && it.getMessagesCount() > 0) {
            return new CallNames(it.getMessages(0).getTopic().getName(), "");
        } else if (request instanceof ReceiveMessageRequest it) {
            return new CallNames(
                    it.getMessageQueue().getTopic().getName(), it.getGroup().getName());
        } else if (request instanceof AckMessageRequest it) {
            return new CallNames(it.getTopic().getName(), it.getGroup().getName());
        } else if (request instanceof ChangeInvisibleDurationRequest it) {
            return new CallNames(it.getTopic().getName(), it.getGroup().getName());
        } else if (request instanceof ForwardMessageToDeadLetterQueueRequest it) {
            return new CallNames(it.getTopic().getName(), it.getGroup().getName());
        } else if (request instanceof SyncLiteSubscriptionRequest it) {
            return new CallNames(it.getTopic().getName(), it.getGroup().getName());
        } else if (request instanceof RecallMessageRequest it) {
            return new CallNames(it.getTopic().getName(), "");
        } else if (request instanceof QueryAssignmentRequest it) {
            return new CallNames(it.getTopic().getName(), it.getGroup().getName());
        } else if (request instanceof QueryRouteRequest it) {
            return new CallNames(it.getTopic().getName(), "");
        } else if (request instanceof EndTransactionRequest it) {
            return new CallNames(it.getTopic().getName(), "");
        }
        return new CallNames(
                "", request instanceof HeartbeatRequest it ? it.getGroup().getName() : "");
    }
}
