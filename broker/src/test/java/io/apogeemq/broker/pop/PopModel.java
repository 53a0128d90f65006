package io.apogeemq.broker.pop;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/** The rules of POP for one queue, as a list of messages. It knows no shelf, no look-ahead and no journal. */
final class PopModel {
    enum State {
        NEW,
        OUT,
        PUT_OFF,
        GIVEN_BACK,
        READY,
        DONE
    }

    record Delivery(long offset, int attempts) {}

    private static final class Message {
        final int offset;
        final String key;
        State state = State.NEW;
        int attempts;
        int attemptsIfRepeated; // by an orderly pop, after its ack
        long firstReceipt;
        long lastReceipt;
        long deadline;

        Message(int offset, String key) {
            this.offset = offset;
            this.key = key;
        }

        boolean isHidden() {
            return state == State.OUT || state == State.PUT_OFF || state == State.GIVEN_BACK;
        }

        boolean isHeldBy(long receipt) {
            return state != State.DONE && receipt >= firstReceipt && receipt <= lastReceipt;
        }
    }

    private final Order order;
    private final List<Message> messages = new ArrayList<>();

    PopModel(Order order) {
        this.order = order;
    }

    void send(String key) {
        messages.add(new Message(messages.size(), key));
    }

    List<Delivery> pop(int count, long now, long deadline) {
        List<Delivery> answer = new ArrayList<>();
        for (Message message : offered().stream().limit(count).toList()) {
            if (message.state == State.DONE) {
                message.attempts = message.attemptsIfRepeated;
            }
            message.state = State.OUT;
            message.attemptsIfRepeated = message.attempts + 1;
            message.firstReceipt = now;
            message.lastReceipt = now;
            message.deadline = deadline;
            answer.add(new Delivery(message.offset, message.attempts));
        }
        if (order == Order.QUEUE && !answer.isEmpty()) {
            forgetFrom(committed() + answer.size());
        }
        return answer;
    }

    private List<Message> offered() {
        return switch (order) {
            case NONE -> {
                State wanted = count(State.READY) > 0 ? State.READY : State.NEW;
                yield all(it -> it.state == wanted);
            }
            case QUEUE ->
                    all(Message::isHidden).isEmpty()
                            ? messages.subList(committed(), size())
                            : List.of();
            case KEY -> {
                Set<String> keys = new HashSet<>();
                yield all(it -> it.state != State.DONE && keys.add(it.key) && !it.isHidden());
            }
        };
    }

    boolean acknowledge(int offset, long receipt) {
        boolean isHeld = messages.get(offset).isHeldBy(receipt);
        if (isHeld) {
            end(offset);
        }
        return isHeld;
    }

    boolean change(int offset, long receipt, long now, long deadline, boolean isGivenBack) {
        Message message = messages.get(offset);
        if (!message.isHeldBy(receipt)) {
            return false;
        }
        if (isGivenBack || message.state == State.READY) {
            message.state = deadline > now ? State.GIVEN_BACK : State.READY;
        } else {
            message.state = State.PUT_OFF;
        }
        message.lastReceipt = now;
        message.deadline = deadline;
        return true;
    }

    /** Returns the failed messages that may leave for a retry topic or the dead letters. */
    List<Delivery> expire(long now) {
        List<Delivery> failed = new ArrayList<>();
        for (Message message : all(it -> it.isHidden() && it.deadline <= now)) {
            if (message.state != State.GIVEN_BACK) {
                message.attempts++;
                if (order != Order.QUEUE || message.offset == committed()) {
                    failed.add(new Delivery(message.offset, message.attempts));
                }
            }
            message.state = State.READY;
        }
        return failed;
    }

    void end(int offset) {
        messages.get(offset).state = State.DONE;
    }

    void reset(int offset) {
        forgetFrom(offset);
        commit(offset);
    }

    /** A consumer that pulls has committed this offset. */
    void commit(int offset) {
        messages.subList(0, offset).forEach(it -> it.state = State.DONE);
    }

    /** The attempts of acknowledged messages are not recorded. */
    void restart() {
        messages.forEach(it -> it.attemptsIfRepeated = 0);
    }

    private void forgetFrom(int offset) {
        messages.subList(offset, size()).replaceAll(it -> new Message(it.offset, it.key));
    }

    int committed() {
        int offset = 0;
        while (offset < size() && isDone(offset)) {
            offset++;
        }
        return offset;
    }

    boolean isDone(int offset) {
        return messages.get(offset).state == State.DONE;
    }

    int size() {
        return messages.size();
    }

    int count(State state) {
        return all(it -> it.state == state).size();
    }

    private List<Message> all(Predicate<Message> isWanted) {
        return messages.stream().filter(isWanted).toList();
    }
}
