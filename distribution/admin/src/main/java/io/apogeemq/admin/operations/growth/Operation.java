package io.apogeemq.admin.operations.growth;

import java.util.List;

/** A change in recorded steps. All that it must remember is in its {@link RecordedPlan}. */
public interface Operation {

    /** The state for scripts, and a sentence for the operator. */
    record Outcome(String state, String summary) {}

    Plan describe();

    /** What access control does to clients that this leads to another broker. */
    List<String> accessGaps();

    /** What the next step waits for now. */
    Remaining waitingFor();

    /** Runs the steps that remain. */
    Outcome run();

    /** Ends the plan so that no message is left where nobody reads it. */
    Outcome stop();
}
