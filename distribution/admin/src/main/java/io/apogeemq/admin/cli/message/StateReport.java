package io.apogeemq.admin.cli.message;

import static java.util.stream.Collectors.joining;

import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cluster.ReplicaSetInventory;
import io.apogeemq.admin.output.TimeText;
import io.apogeemq.admin.output.message.ReadMessage;
import io.apogeemq.admin.output.message.RelatedRecords;
import io.apogeemq.admin.output.message.RelatedRecords.Followed;
import io.apogeemq.client.admin.BrokerNode;
import io.apogeemq.client.admin.LocatedMessage;
import io.apogeemq.client.admin.Messages;
import io.apogeemq.common.concurrent.Deadline;
import io.apogeemq.common.error.MqException;
import io.apogeemq.remoting.json.JsonBody;
import io.apogeemq.remoting.json.JsonOut;
import io.apogeemq.remoting.protocol.query.MessageState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The state of a message as its broker tells it, in the words of the console. RocketMQ's brokers
 * tell none.
 */
record StateReport(LocatedMessage located, List<MessageState> states) implements JsonBody {
    /** For all messages together. Each search of another set may take seconds. */
    private static final Duration TIME_ELSEWHERE = Duration.ofSeconds(10);

    /** A broker that fails costs one warning, and is not asked again. */
    static List<StateReport> of(Invocation call, List<LocatedMessage> messages) {
        Map<String, String> addresses = new HashMap<>();
        Map<String, BrokerNode> sets = new HashMap<>();
        for (BrokerNode broker : call.admin().cluster().brokers()) { // masters come first
            sets.putIfAbsent(broker.brokerName(), broker);
            addresses.putIfAbsent(broker.brokerName(), broker.address());
            addresses.put(broker.address(), broker.address()); // the name of one outside the route
        }
        Deadline deadline = Deadline.after(TIME_ELSEWHERE, call.clock());
        List<StateReport> reports = new ArrayList<>();
        for (LocatedMessage located : messages) {
            String address = addresses.get(located.brokerName());
            List<MessageState> states = List.of();
            try {
                if (address != null) {
                    states =
                            call.admin()
                                    .messages()
                                    .states(address, located.message().physicalOffset());
                }
            } catch (MqException e) {
                addresses.remove(located.brokerName());
                sets.remove(located.brokerName());
                call.warn("the state is unknown: " + e.getMessage());
            }
            if (!states.isEmpty()) {
                states = RelatedRecords.merge(states, elsewhere(call, sets, located, deadline));
            }
            reports.add(new StateReport(located, states));
        }
        if (reports.stream().anyMatch(it -> !it.states().isEmpty())) {
            warnOfMissingSets(call);
        }
        return reports;
    }

    /** The routes forget a set with its last member, so no request to it fails. */
    static void warnOfMissingSets(Invocation call) {
        try {
            ReplicaSetInventory.take(call.admin(), call.fanout())
                    .withSlavesStandingIn()
                    .missing()
                    .forEach(it -> warnOfGap(call, it.text()));
        } catch (MqException e) {
            warnOfGap(call, e.getMessage());
        }
    }

    static void warnOfGap(Invocation call, String reason) {
        call.warn("a retry or a dead letter may be missing: " + reason);
    }

    /** Removes the replica sets that fail, and all of them at the deadline. */
    private static List<MessageState> elsewhere(
            Invocation call,
            Map<String, BrokerNode> sets,
            LocatedMessage located,
            Deadline deadline) {
        Messages messages = call.admin().messages();
        List<MessageState> states = new ArrayList<>();
        for (BrokerNode broker : List.copyOf(sets.values())) {
            if (broker.brokerName().equals(located.brokerName())) {
                continue;
            }
            if (deadline.hasPassed()) {
                sets.clear();
                warnOfGap(
                        call,
                        "there was no time to ask all replica sets about each message; ask for one by its id");
                break;
            }
            try {
                states.addAll(
                        RelatedRecords.statesOn(messages, broker, Followed.of(located.message())));
            } catch (MqException e) {
                sets.remove(broker.brokerName());
                warnOfGap(call, e.getMessage());
            }
        }
        return states;
    }

    /** All states in one line. */
    String text() {
        return states.stream().map(StateReport::text).collect(joining("; "));
    }

    static String text(MessageState state) {
        String due = TimeText.seconds(state.dueMillis());
        String words =
                switch (state.kind()) {
                    case IN_TOPIC -> "In its topic";
                    case WAITING -> "Waiting until " + due;
                    case RECALLED -> "Recalled";
                    case OPEN_TRANSACTION -> "Open transaction";
                    case ROLLED_BACK -> "Transaction rolled back";
                    case GIVEN_UP -> "Transaction given up";
                    case DROPPED ->
                            state.group().isEmpty()
                                    ? "Dropped with its topic"
                                    : "Retry dropped by a reset";
                    case ENDED -> "No longer waiting";
                    case RETRY ->
                            "Retry "
                                    + state.retry()
                                    + (state.maxRetries() > 0 ? " of " + state.maxRetries() : "")
                                    + (state.dueMillis() > 0 ? " at " + due : " is due");
                    case OUT_OF_RETRIES -> "No retry left, dead letter at " + due;
                    case SET_ASIDE -> "Set aside for another member";
                    case DEAD_LETTER -> "Dead letter";
                    case DEAD_LETTER_DISMISSED -> "Dead letter, dismissed";
                    case DEAD_LETTER_REDRIVEN -> "Dead letter, redriven";
                    case DEAD_LETTER_MOVED -> "Dead letter, moved";
                    case REDRIVEN -> "Redriven, waiting";
                    case CONSUMED -> "Consumed after a failure";
                    case UNKNOWN -> "Unknown";
                };
        return state.group().isEmpty() ? words : words + " (group " + state.group() + ")";
    }

    /** The members of the message, and those of its state. */
    void writeMembers(JsonOut out) {
        read().writeMembers(out);
        out.member("addressedTopic", located.message().addressedTopic()).objects("states", states);
    }

    @Override
    public void write(JsonOut out) {
        writeMembers(out.beginObject());
        out.endObject();
    }

    ReadMessage read() {
        return new ReadMessage(located.brokerName(), located.message());
    }
}
