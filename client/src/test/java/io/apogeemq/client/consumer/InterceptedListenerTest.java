package io.apogeemq.client.consumer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.apogeemq.common.message.MessageExt;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class InterceptedListenerTest {
    private static final List<MessageExt> TWO =
            List.of(TestMessages.at("orders", 0, 0), TestMessages.at("orders", 0, 1));

    private final List<String> calls = new ArrayList<>();
    private final BatchListener listener =
            messages -> {
                calls.add("listener");
                return ConsumeResult.DEAD_LETTER;
            };

    @Test
    void theFirstInterceptorIsTheOutermost() throws Exception {
        var chain = InterceptedListener.of("billing", List.of(named("a"), named("b")), listener);

        assertSame(ConsumeResult.DEAD_LETTER, chain.consume(TWO));
        assertEquals(List.of("a billing", "b billing", "listener", "b ends", "a ends"), calls);
    }

    @Test
    void failsRatherThanCountDroppedMessagesAsConsumed() {
        ConsumeInterceptor dropping =
                (group, messages, next) -> next.consume(messages.subList(1, 2));
        var chain = InterceptedListener.of("billing", List.of(dropping), listener);

        assertThrows(IllegalArgumentException.class, () -> chain.consume(TWO));
        assertEquals(List.of(), calls);
    }

    private ConsumeInterceptor named(String name) {
        return (group, messages, next) -> {
            calls.add(name + " " + group);
            ConsumeResult result = next.consume(messages);
            calls.add(name + " ends");
            return result;
        };
    }
}
