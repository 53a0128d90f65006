package io.apogeemq.client.producer;

import io.apogeemq.client.connection.ClientConnections;
import io.apogeemq.client.connection.QueueCalls;
import io.apogeemq.client.error.InvalidMessageException;
import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.send.RecallHandle;
import io.apogeemq.remoting.protocol.send.RecallMessageRequestHeader;
import java.util.concurrent.CompletableFuture;

/** Cancels a message that is not due yet, at the broker that keeps it. */
final class Recall {
    private Recall() {}

    /** Completes when the broker has confirmed it. */
    static CompletableFuture<Void> send(
            ClientConnections connections, String group, String topic, String handle) {
        RecallHandle message =
                RecallHandle.parse(handle)
                        .orElseThrow(
                                () ->
                                        new InvalidMessageException(
                                                "'"
                                                        + handle
                                                        + "' is not a recall handle; pass the one"
                                                        + " of the message's receipt"));
        return connections
                .routes()
                .routeForSending(topic) // its first message may just have created the topic
                .thenCompose(
                        route ->
                                new QueueCalls(connections)
                                        .ask(
                                                new MessageQueue(topic, message.brokerName(), 0),
                                                "recall of message '" + message.uniqueKey() + "'",
                                                RemotingCommand.request(
                                                        RequestCode.RECALL_MESSAGE,
                                                        new RecallMessageRequestHeader(
                                                                group, topic, handle)),
                                                answer -> {
                                                    answer.orRefused();
                                                    return null;
                                                }));
    }
}
