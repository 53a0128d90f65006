package io.apogeemq.remoting.protocol.growth;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.json.BoundBody;
import io.apogeemq.remoting.json.WireEnum;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * A change in several steps, and how far it is. Each of its brokers keeps a copy, at most one for a
 * topic and one for the broker itself.
 *
 * @param command the command of mqadmin that gives steps and notes their meaning
 * @param topic or {@link #WHOLE_BROKER}
 * @param id tells it from earlier plans: the time when it began
 * @param brokers names of those that take part, usually in the order in which they record a step
 * @param step number of steps that are recorded
 * @param intake what a plan for the whole broker does to sends
 * @param notes what later steps must know
 * @param recordedMillis store time of the last step, set by the broker
 */
public record GrowthPlan(
        String command,
        @Wire.Default(text = WHOLE_BROKER) String topic,
        long id,
        List<String> brokers,
        int step,
        @Wire.Default(text = "OPEN") Intake intake,
        Map<String, String> notes,
        @Wire.Default long recordedMillis)
        implements BoundBody {

    public static final String WHOLE_BROKER = "";

    /** In the header of DELETE_TOPIC_IN_BROKER: nothing is deleted unless the broker has the plan with this id. */
    public static final String ID_FIELD = "planId";

    /** The note with the options that say what is to be done. */
    public static final String GOAL = "goal";

    /** The command that moves a topic from its first broker to its second. */
    public static final String MOVE = "topicMove";

    /** With this step of a move, the groups' offsets pass to the target. */
    public static final int MOVED = 5;

    /** The note of a move with the end of the copies in each queue of the target, from step 4 on. */
    public static final String COPIES_END = "copiesEnd";

    /** Whether a broker gets new messages. */
    public enum Intake {
        OPEN,
        /** Read-only in the routes, but sends are still accepted. */
        UNLISTED,
        CLOSED;

        /** A value of a later release refuses no send. */
        static Intake named(String name) {
            return WireEnum.constantOr(name, UNLISTED);
        }
    }

    public GrowthPlan {
        brokers = List.copyOf(brokers);
        notes = Collections.unmodifiableMap(new TreeMap<>(notes));
    }

    /** A plan before its first step. */
    public static GrowthPlan of(String command, String topic, long id, List<String> brokers) {
        return new GrowthPlan(command, topic, id, brokers, 0, Intake.OPEN, Map.of(), 0);
    }

    /** Whether both are one plan, at any steps. Two operators may begin in the same millisecond. */
    public boolean isSameAs(GrowthPlan other) {
        return id == other.id
                && topic.equals(other.topic)
                && command.equals(other.command)
                && note(GOAL).equals(other.note(GOAL));
    }

    /** Whether this broker's queues only mirror those in which the groups' offsets count. */
    public boolean isMirrorOn(String broker) {
        return command.equals(MOVE) && brokers.indexOf(broker) == (step < MOVED ? 1 : 0);
    }

    /**
     * The order in which the brokers record the last step. The target of a move takes over before the
     * source lets go, so that an interruption leaves the topic readable, and its lag visible.
     */
    public List<String> recordingOrder() {
        return command.equals(MOVE) && step == MOVED
                ? List.of(brokers.get(1), brokers.get(0))
                : brokers;
    }

    /** Of the plans of one broker, that for this topic, which may be {@link #WHOLE_BROKER}. */
    public static Optional<GrowthPlan> about(String topic, List<GrowthPlan> plans) {
        return plans.stream().filter(it -> it.topic.equals(topic)).findAny();
    }

    /** The words of the command of mqadmin that goes on with it. */
    public List<String> commandLine() {
        List<String> words = new ArrayList<>(List.of(command));
        words.addAll(
                topic.equals(WHOLE_BROKER) ? List.of("-b", brokers.get(0)) : List.of("-t", topic));
        Arrays.stream(note(GOAL).split(" ", -1)).filter(it -> !it.isEmpty()).forEach(words::add);
        return words;
    }

    /** A note that has a list of numbers. Empty if there is no such note. */
    public List<Long> numbers(String name) {
        return note(name).isEmpty()
                ? List.of()
                : Arrays.stream(note(name).split(",", -1)).map(Long::valueOf).toList();
    }

    /** Empty if there is no such note. */
    public String note(String name) {
        return notes.getOrDefault(name, "");
    }

    public GrowthPlan withNote(String name, String value) {
        Map<String, String> more = new TreeMap<>(notes);
        more.put(name, value);
        return new GrowthPlan(command, topic, id, brokers, step, intake, more, recordedMillis);
    }

    public GrowthPlan withStep(int number) {
        return new GrowthPlan(command, topic, id, brokers, number, intake, notes, recordedMillis);
    }

    public GrowthPlan withIntake(Intake wanted) {
        return new GrowthPlan(command, topic, id, brokers, step, wanted, notes, recordedMillis);
    }

    public GrowthPlan recordedAt(long millis) {
        return new GrowthPlan(command, topic, id, brokers, step, intake, notes, millis);
    }
}
