package io.apogeemq.client.idempotent;

import static java.util.Objects.requireNonNull;

import io.apogeemq.client.consumer.ConsumeResult;
import io.apogeemq.client.consumer.MessageListener;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.message.PropertyKeys;
import java.sql.Connection;
import java.util.function.Function;

/**
 * A listener that passes each message to its handler until that succeeds, and never after that.
 * Duplicates are acknowledged without a call.
 *
 * <p>Only a success records the id. After an exception, a retry or a dead letter, the handler gets
 * the message again when it is delivered again.
 *
 * <p>Messages are told apart by the unique id that their producer gave them, which retries, dead
 * letters, redrives and copies keep; or {@link #by} a key of the application.
 *
 * <p>Threads: immutable. Belongs to one consumer group.
 */
public final class IdempotentListener implements MessageListener {
    private final Function<MessageExt, String> idOf;
    private final Once once;

    /** Applies a message to a database. */
    @FunctionalInterface
    public interface JdbcHandler {
        /**
         * Changes on this connection are committed with the message's id if the result is a success,
         * and else rolled back. It refuses {@code commit} and {@code rollback}.
         */
        ConsumeResult consume(MessageExt message, Connection connection) throws Exception;
    }

    /** A handler behind its store. */
    private interface Once {
        void consume(String id, MessageExt message, Outcome outcome) throws Exception;
    }

    /** The result of one delivery: the handler's, or success if it is not called. */
    private static final class Outcome {
        private ConsumeResult result = ConsumeResult.SUCCESS;

        /** Returns whether it is a success. */
        boolean take(ConsumeResult handlers) {
            result = requireNonNull(handlers, "the handler returned null, not a ConsumeResult");
            return result.consumedOf(1) == 1;
        }
    }

    private IdempotentListener(Function<MessageExt, String> idOf, Once once) {
        this.idOf = idOf;
        this.once = once;
    }

    /** Applies each message once to the store's database, through crashes and rebalances. */
    public static IdempotentListener inTransaction(JdbcIdStore ids, JdbcHandler handler) {
        requireNonNull(ids, "ids");
        requireNonNull(handler, "handler");
        return new IdempotentListener(
                IdempotentListener::uniqueId,
                (id, message, outcome) ->
                        ids.attempt(id, jdbc -> outcome.take(handler.consume(message, jdbc))));
    }

    /**
     * Skips duplicates of the last {@code maxIds} messages that this listener has processed. See
     * {@link MemoryIdStore} for what it can't know.
     */
    public static IdempotentListener inMemory(int maxIds, MessageListener handler) {
        requireNonNull(handler, "handler");
        MemoryIdStore ids = new MemoryIdStore(maxIds);
        return new IdempotentListener(
                IdempotentListener::uniqueId,
                (id, message, outcome) ->
                        ids.attempt(id, () -> outcome.take(handler.consume(message))));
    }

    /**
     * A listener that tells messages apart by a key of the application, of any length. That also
     * catches what the application has sent twice. A message whose key is null or blank fails.
     */
    public IdempotentListener by(Function<MessageExt, String> key) {
        return new IdempotentListener(requireNonNull(key, "key"), once);
    }

    /**
     * The producer's id of a message. Unlike {@link MessageExt#msgId} it never falls back to the
     * position in the log, which each retry changes, and which another message may get after a crash.
     *
     * @throws IllegalArgumentException if the producer gave it none
     */
    public static String uniqueId(MessageExt message) {
        String id = message.properties().getOr(PropertyKeys.UNIQUE_KEY, "");
        if (id.isBlank()) {
            throw new IllegalArgumentException(
                    "message '"
                            + message.offsetMsgId()
                            + "' has no unique id (UNIQ_KEY); tell messages apart by a key of the"
                            + " application, with IdempotentListener.by");
        }
        return id;
    }

    @Override
    public ConsumeResult consume(MessageExt message) throws Exception {
        Outcome outcome = new Outcome();
        once.consume(idOf.apply(message), message, outcome);
        return outcome.result;
    }
}
