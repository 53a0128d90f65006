package io.apogeemq.client.connection;

import io.apogeemq.client.compress.BodyCodec;
import io.apogeemq.client.error.BodyCodecException;
import io.apogeemq.common.message.Message;
import io.apogeemq.common.message.MessageProperties;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.send.PushReplyMessageRequestHeader;
import io.apogeemq.remoting.server.Reply;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The replies that this client waits for, by correlation id. Brokers push them
 * (PUSH_REPLY_MESSAGE_TO_CLIENT, 326).
 *
 * <p>Threads: safe for any thread.
 */
public final class PendingReplies {
    private static final Logger log = LoggerFactory.getLogger(PendingReplies.class);

    private final ConcurrentMap<String, CompletableFuture<Message>> waiting =
            new ConcurrentHashMap<>();

    PendingReplies() {}

    /** Completes the future with the reply; forgets it when it completes for any reason. */
    public void expect(String correlationId, CompletableFuture<Message> reply) {
        waiting.put(correlationId, reply);
        reply.whenComplete((received, failure) -> waiting.remove(correlationId));
    }

    /** Number of expected replies. */
    int size() {
        return waiting.size();
    }

    /**
     * Handles a pushed reply. Replies that nobody waits for are confirmed, too: they came too late,
     * or twice because the request was sent twice, and sending them again would not help.
     */
    void onReply(RemotingCommand request, Reply reply) {
        var header = PushReplyMessageRequestHeader.read(request.fields());
        MessageProperties properties = MessageProperties.parse(header.properties());
        String correlationId = properties.getOr(PropertyKeys.CORRELATION_ID, "");
        CompletableFuture<Message> expected = waiting.get(correlationId);
        if (expected == null) {
            log.debug("nobody waits for a reply any more correlationId={}", correlationId);
        } else {
            complete(expected, header, properties, request.bodyBytes());
        }
        reply.succeed();
    }

    private static void complete(
            CompletableFuture<Message> expected,
            PushReplyMessageRequestHeader header,
            MessageProperties properties,
            byte[] body) {
        try {
            byte[] plain = BodyCodec.plainBody(header.sysFlag(), body, BodyCodec.DEFAULT_MAX_BYTES);
            expected.complete(
                    Message.builder(header.topic())
                            .flag(header.flag())
                            .body(plain)
                            .build()
                            .withProperties(properties));
        } catch (BodyCodecException e) {
            expected.completeExceptionally(e);
        }
    }
}
