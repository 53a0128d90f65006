package io.apogeemq.admin.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.apogeemq.common.Live;
import io.apogeemq.e2e.Deadline;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

@Live
class FanoutTest {
    private final Fanout fanout = new Fanout();

    @Test
    void asksAllAtOnceAndKeepsTheirOrder() {
        var allAsked = new CountDownLatch(3);

        List<Integer> answers =
                fanout.each(
                        List.of(1, 2, 3),
                        it -> {
                            allAsked.countDown();
                            Deadline.await(
                                    () -> allAsked.getCount() == 0, () -> "one waits for another");
                            return -it;
                        });

        assertEquals(List.of(-1, -2, -3), answers);
    }

    @Test
    void answersNestedQuestionsToMoreServersThanItHasThreads() {
        List<Integer> servers = IntStream.range(0, 100).boxed().toList();

        List<List<Integer>> answers = fanout.each(servers, outer -> fanout.each(servers, it -> it));

        assertEquals(Collections.nCopies(100, servers), answers);
    }

    @Test
    void throwsWhatAQuestionThrows() {
        assertThrows(ArithmeticException.class, () -> fanout.each(List.of(1, 0), it -> 1 / it));
    }
}
