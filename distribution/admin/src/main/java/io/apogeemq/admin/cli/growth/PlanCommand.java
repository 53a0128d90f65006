package io.apogeemq.admin.cli.growth;

import static io.apogeemq.remoting.protocol.growth.GrowthPlan.GOAL;

import io.apogeemq.admin.cli.OptionTexts;
import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.admin.operations.UsageProblem;
import io.apogeemq.admin.operations.growth.Operation;
import io.apogeemq.admin.operations.growth.Operation.Outcome;
import io.apogeemq.admin.operations.growth.Plan;
import io.apogeemq.admin.operations.growth.PlanOptions.Mode;
import io.apogeemq.admin.operations.growth.RecordedPlan;
import io.apogeemq.admin.operations.growth.Remaining;
import io.apogeemq.admin.operations.growth.Report;
import io.apogeemq.admin.operations.growth.Session;
import io.apogeemq.admin.output.TimeText;
import io.apogeemq.client.admin.NotFoundException;
import io.apogeemq.client.admin.ServerUnreachableException;
import io.apogeemq.client.error.ClientException;
import io.apogeemq.common.error.ShellQuoting;
import io.apogeemq.remoting.protocol.growth.GrowthPlan;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.commons.cli.Option;

/**
 * What the commands with recorded steps do alike: find the plan that is under way or check a new one,
 * and then run, show or stop it.
 *
 * @param name of the command
 * @param topic or {@link GrowthPlan#WHOLE_BROKER}
 * @param goal the options that say what is to be done, as text; empty if none is given
 */
record PlanCommand(Session session, String name, String topic, String goal) {

    static Option forceOption() {
        return OptionTexts.flag(null, "force", "with --stop: also if a broker of the plan is gone");
    }

    /**
     * @param candidates brokers that have the plan if there is one
     * @param newPlan checks that the goal can be reached, and changes nothing
     * @return what it has told the operator
     */
    Outcome run(
            Collection<String> candidates,
            Supplier<GrowthPlan> newPlan,
            Function<RecordedPlan, Operation> operationOf) {
        Mode mode = session.options().mode();
        Report report = session.report();
        boolean isForced = session.call().has("force");
        if (isForced && mode != Mode.STOP) {
            throw new UsageProblem("--force goes with --stop only");
        }
        Optional<RecordedPlan> found = load(candidates, isForced);
        if (found.isEmpty() && (mode == Mode.STATUS || mode == Mode.STOP)) {
            return end(new Outcome("none", "No " + name + " is under way."));
        }
        RecordedPlan recorded =
                found.orElseGet(
                        () -> new RecordedPlan(session, newPlan.get().withNote(GOAL, goal)));
        Operation operation = operationOf.apply(recorded);
        if (mode == Mode.STOP) {
            return end(operation.stop());
        }
        Plan plan = operation.describe().warningOf(operation.accessGaps());
        report.show(plan);
        if (mode == Mode.STATUS) {
            return showStatus(recorded.plan(), plan.steps(), operation.waitingFor());
        }
        if (mode == Mode.DRY_RUN) {
            report.endDryRun();
            return new Outcome("planned", "Would " + plan.goal() + ".");
        }
        found.ifPresent(
                it -> report.say("Continuing the plan of " + TimeText.seconds(it.plan().id())));
        return end(report.persistently(operation::run));
    }

    private Optional<RecordedPlan> load(Collection<String> candidates, boolean skipsMissing) {
        Supplier<Optional<RecordedPlan>> reading =
                () ->
                        find(candidates, skipsMissing)
                                .map(it -> RecordedPlan.load(session, it, skipsMissing));
        if (topic.isEmpty()) {
            return reading.get(); // the broker's name may be mistyped
        }
        try {
            return session.options().mode() == Mode.RUN
                    ? session.report().persistently(reading)
                    : reading.get();
        } catch (NotFoundException | ServerUnreachableException e) {
            throw new CommandFailed(
                    e.getMessage()
                            + ". Try again after its failover or restart. Only if it is gone for good, use --stop --force");
        }
    }

    private Optional<GrowthPlan> find(Collection<String> candidates, boolean skipsMissing) {
        for (String broker : candidates) {
            try {
                Optional<GrowthPlan> found = session.brokers().plan(broker, topic);
                if (found.isPresent()) {
                    requireSameGoal(found.get());
                    return found;
                }
            } catch (ClientException e) {
                if (!skipsMissing) {
                    throw e;
                }
            }
        }
        return Optional.empty();
    }

    private void requireSameGoal(GrowthPlan found) {
        if (!found.command().equals(name) || (!goal.isEmpty() && !goal.equals(found.note(GOAL)))) {
            throw new CommandFailed(
                    "another plan is under way, 'mqadmin %s %s %s': run that again to complete it, or add --stop"
                            .formatted(
                                    found.command(),
                                    topic.isEmpty()
                                            ? "-b " + found.brokers().get(0)
                                            : "-t " + ShellQuoting.nested(topic),
                                    found.note(GOAL)));
        }
    }

    private Outcome showStatus(GrowthPlan plan, List<String> steps, Remaining remaining) {
        boolean isDone = plan.step() >= steps.size() && remaining.isNothing();
        String summary =
                "%d of %d steps are done, the last at %s. %s"
                        .formatted(
                                plan.step(),
                                steps.size(),
                                TimeText.seconds(plan.recordedMillis()),
                                remaining.isNothing()
                                        ? isDone ? "" : "The next needs the command to run."
                                        : "Waiting: " + remaining.words() + ".");
        var outcome = new Outcome(isDone ? "done" : "running", summary.strip());
        session.report()
                .end(
                        outcome.state(),
                        outcome.summary(),
                        json ->
                                json.member("remaining", remaining.count())
                                        .member("stepsDone", plan.step()));
        return outcome;
    }

    private Outcome end(Outcome outcome) {
        session.report().end(outcome.state(), outcome.summary());
        return outcome;
    }
}
