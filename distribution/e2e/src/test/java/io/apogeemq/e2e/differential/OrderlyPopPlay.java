package io.apogeemq.e2e.differential;

import io.apogeemq.e2e.differential.Wire.Answer;
import io.apogeemq.remoting.protocol.pop.PoppedMessage;
import java.util.List;

/** An orderly group pops, acknowledges in any order, and now and then lets its time run out. */
final class OrderlyPopPlay extends PoppingPlay {
    private int attempts;

    OrderlyPopPlay(Stage stage) {
        super(stage);
    }

    @Override
    void play() {
        send();
        popSome();
        for (int step = 0; step < 70; step++) {
            switch (random.nextInt(12)) {
                case 0, 1, 2 -> send();
                case 3, 4 -> popSome();
                case 5, 6, 7 -> ackOne();
                case 8 -> extendOne();
                case 9 -> seen.see("offset", committed(group, topic, 0));
                case 10 -> seeNotification(true);
                default -> letTimeRunOut();
            }
        }
    }

    private void popSome() {
        int most = oneOf(1, 3, 32);
        Answer answer = pop(most, "order", true, "attemptId", "attempt-" + ++attempts);
        held.addAll(popped(answer));
        seen.see("pop " + most, answer.code() + " " + text(popped(answer)));
    }

    private void letTimeRunOut() {
        if (held.isEmpty()) {
            return;
        }
        held.forEach(message -> changed(message, 50));
        int most = oneOf(1, 3, 32);
        List<PoppedMessage> again =
                awaitPop(most, "order", true, "attemptId", "attempt-" + ++attempts);
        seen.see("the time of " + text(held) + " ends, pop " + most, text(again));
        held.clear();
        held.addAll(again);
    }
}
