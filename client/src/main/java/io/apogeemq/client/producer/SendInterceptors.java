package io.apogeemq.client.producer;

import static java.util.Objects.requireNonNull;

import io.apogeemq.common.message.Message;
import io.apogeemq.common.message.PropertyKeys;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Runs the interceptors of a producer around each way of sending.
 *
 * <p>Threads: immutable.
 */
final class SendInterceptors {
    private static final List<String> KEPT = PropertyKeys.Trait.OF_EXCHANGE.names();

    private final List<SendInterceptor> interceptors;

    SendInterceptors(List<SendInterceptor> interceptors) {
        this.interceptors = List.copyOf(interceptors);
    }

    /** Lets the hot path do without a lambda. */
    boolean isEmpty() {
        return interceptors.isEmpty();
    }

    SendReceipt send(List<Message> messages, Function<List<Message>, SendReceipt> sending) {
        Outcome outcome = new Outcome();
        SendReceipt receipt = outcome.ofSending(messages, sending);
        outcome.complete(Optional.of(receipt));
        return receipt;
    }

    void sendOneway(Message message, Consumer<Message> sending) {
        Outcome outcome = new Outcome();
        outcome.ofSending(
                List.of(message),
                it -> {
                    sending.accept(it.get(0));
                    return it;
                });
        outcome.complete(Optional.empty());
    }

    CompletableFuture<SendReceipt> sendAsync(
            Message message, Function<Message, CompletableFuture<SendReceipt>> sending) {
        return sendAsync(List.of(message), it -> sending.apply(it.get(0)));
    }

    CompletableFuture<SendReceipt> sendAsync(
            List<Message> messages,
            Function<List<Message>, CompletableFuture<SendReceipt>> sending) {
        if (isEmpty()) {
            return sending.apply(messages);
        }
        Outcome outcome = new Outcome();
        CompletableFuture<SendReceipt> result = new CompletableFuture<>();
        try {
            outcome.ofSending(messages, sending)
                    .whenComplete(
                            (receipt, failure) -> {
                                if (failure == null) {
                                    outcome.complete(Optional.of(receipt));
                                    result.complete(receipt);
                                } else {
                                    outcome.completeExceptionally(failure);
                                    result.completeExceptionally(failure);
                                }
                            });
        } catch (RuntimeException e) { // asynchronous sends report all errors through the future
            result.completeExceptionally(e);
        }
        return result;
    }

    /** What the interceptors of one send are told. */
    private final class Outcome extends CompletableFuture<Optional<SendReceipt>> {

        /** Intercepts and sends; fails if either throws. */
        <T> T ofSending(List<Message> messages, Function<List<Message>, T> sending) {
            try {
                List<Message> intercepted = new ArrayList<>(messages.size());
                for (Message message : messages) {
                    intercepted.add(intercept(message));
                }
                return sending.apply(intercepted);
            } catch (RuntimeException | Error e) {
                completeExceptionally(e);
                throw e;
            }
        }

        private Message intercept(Message original) {
            Message message = original;
            for (SendInterceptor interceptor : interceptors) {
                message =
                        requireNonNull(
                                interceptor.intercept(message, this),
                                "an interceptor returned null, not the message to send");
            }
            return isEmpty() ? message : withKept(original, message);
        }
    }

    /** A transactional message without its mark would be delivered even after a rollback. */
    private static Message withKept(Message original, Message replacement) {
        Message message = replacement;
        for (String name : KEPT) {
            Optional<String> value = original.property(name);
            if (value.isPresent() && !message.properties().has(name)) {
                message = message.withProperties(message.properties().with(name, value.get()));
            }
        }
        return message;
    }
}
