package io.apogeemq.e2e.differential;

import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.differential.Wire.Answer;
import io.apogeemq.remoting.protocol.pop.PoppedMessage;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** A group pops, acknowledges and extends. At the end the time of its open messages runs out. */
final class PlainPopPlay extends PoppingPlay {
    private final String filter = oneOf("*", "*", "A");

    PlainPopPlay(Stage stage) {
        super(stage);
    }

    @Override
    void play() {
        send();
        popSome();
        for (int step = 0; step < 60; step++) {
            switch (random.nextInt(9)) {
                case 0, 1, 2 -> send();
                case 3, 4 -> popSome();
                case 5, 6 -> ackOne();
                case 7 -> extendOne();
                default -> seeNotification(false);
            }
        }
        held.addAll(popped(pop(32, "expType", "TAG", "exp", filter)));
        // Apache's broker may commit a moment after its answer.
        Deadline.await(() -> !placeOfOffset().contains("offset="), this::placeOfOffset);
        seen.see("offset after pops", placeOfOffset());
        letOpenOnesReturn();
    }

    /** The last pop has reached the end of the queue. */
    private String placeOfOffset() {
        String answer = committed(group, topic, 0);
        if (answer.equals("0 offset=" + end(topic, 0))) {
            return "behind all that was popped";
        }
        long firstOpen = held.stream().mapToLong(it -> it.receipt().queueOffset()).min().orElse(-1);
        return answer.equals("0 offset=" + firstOpen) ? "at the first open message" : answer;
    }

    private void popSome() {
        int most = oneOf(1, 2, 32);
        Answer answer = pop(most, "expType", "TAG", "exp", filter);
        held.addAll(popped(answer));
        seen.see(
                "pop " + most + " of " + filter,
                answer.show("msgOffsetInfo") + text(popped(answer)));
    }

    private void letOpenOnesReturn() {
        held.forEach(message -> changed(message, 1000));
        List<PoppedMessage> again = new ArrayList<>();
        while (again.size() < held.size()) {
            again.addAll(awaitPop(32, "expType", "TAG", "exp", filter));
        }
        again.sort(Comparator.comparing(it -> body(it.message())));
        for (PoppedMessage message : again) {
            seen.see("it comes again", message.message().topic() + text(List.of(message)));
            seeProperties("it comes again", message.message());
            seen.see("ack of a retry", ack(message).code());
        }
    }
}
