package io.apogeemq.admin.operations.growth;

import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.client.error.ClientException;
import io.apogeemq.remoting.protocol.growth.GrowthPlan;
import io.apogeemq.remoting.protocol.growth.GrowthStep;
import io.apogeemq.remoting.protocol.growth.TopicChange;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * A plan as its brokers have recorded it. Each step is prepared once, and then recorded by one broker
 * after the other. So the copy with the highest step has all notes, and a command that was interrupted
 * continues with the brokers that are behind.
 *
 * <p>Two commands may prepare a step at once, but a broker records it only once. The one that comes late
 * goes on from where the other is. So a preparation must be safe to repeat, as {@link Copying} is.
 *
 * <p>Threads: confined to the main thread.
 */
public final class RecordedPlan {
    private final Session session;
    private final Brokers brokers;
    private final Report report;
    private final Map<String, Integer> steps = new HashMap<>(); // by broker, if it has the plan
    private GrowthPlan plan;

    /** For a plan that no broker has yet. */
    public RecordedPlan(Session session, GrowthPlan plan) {
        this.session = session;
        this.brokers = session.brokers();
        this.report = session.report();
        this.plan = plan;
    }

    /**
     * Reads the copies of all brokers.
     *
     * @param skipsMissing whether a broker that is down counts as one without the plan
     */
    public static RecordedPlan load(Session session, GrowthPlan found, boolean skipsMissing) {
        var recorded = new RecordedPlan(session, found);
        for (String broker : found.brokers()) {
            try {
                recorded.copyOn(broker).ifPresent(copy -> recorded.take(broker, copy));
            } catch (ClientException e) {
                if (!skipsMissing) {
                    throw e;
                }
                session.report().say("warning: broker '" + broker + "' keeps its part of the plan");
            }
        }
        return recorded;
    }

    private Optional<GrowthPlan> copyOn(String broker) {
        return brokers.plan(broker, plan.topic()).filter(plan::isSameAs);
    }

    private void take(String broker, GrowthPlan copy) {
        steps.merge(broker, copy.step(), Math::max);
        if (copy.step() > plan.step()) {
            plan = copy;
        }
    }

    public GrowthPlan plan() {
        return plan;
    }

    boolean isOn(String broker) {
        return steps.containsKey(broker);
    }

    int stepOn(String broker) {
        return steps.getOrDefault(broker, 0);
    }

    /** Numbers as the text of a note. */
    static String note(List<? extends Number> numbers) {
        return numbers.stream().map(Object::toString).collect(Collectors.joining(","));
    }

    /**
     * Goes on until all brokers have recorded the first {@code count} steps.
     *
     * @param announce takes the index of a step that begins
     */
    void advance(List<Step> all, int count, IntConsumer announce) {
        while (true) {
            try {
                takeSteps(all, count, announce);
                return;
            } catch (CommandFailed e) {
                if (e.getCause() instanceof ClientException || !catchUp(all.size())) {
                    throw e;
                }
                report.say("  another mqadmin has taken the plan further");
            }
        }
    }

    /** Reads the copies again. False unless another mqadmin has recorded steps or completed the plan; fails if it was stopped. */
    private boolean catchUp(int lastStep) {
        if (steps.isEmpty()) {
            return false;
        }
        RecordedPlan now = report.persistently(() -> load(session, plan.withStep(0), false));
        if (now.steps.isEmpty()) {
            // A broker answers success only if the plan has ended behind this step.
            now.plan = plan.withStep(lastStep);
            report.retrying(
                    () ->
                            send(
                                    plan.brokers().get(0),
                                    new GrowthStep(now.plan, Optional.empty(), false)));
        } else if (plan.brokers().stream().allMatch(it -> now.stepOn(it) <= stepOn(it))) {
            return false;
        }
        plan = now.plan;
        steps.clear();
        steps.putAll(now.steps);
        return true;
    }

    private void takeSteps(List<Step> all, int count, IntConsumer announce) {
        // Those that lack the plan behind its last step have ended it already.
        List<String> taking =
                plan.brokers().stream().filter(it -> plan.step() < all.size() || isOn(it)).toList();
        for (String broker : taking) {
            // Only the first step may still be missing, and not on the broker that records first.
            int mayLack = broker.equals(plan.brokers().get(0)) ? 0 : 1;
            if (plan.step() > mayLack && !isOn(broker)) {
                throw ended(broker);
            }
        }
        // The last step is recorded again, which makes sure that it is confirmed and in the routes.
        int first = taking.stream().mapToInt(this::stepOn).min().orElse(0);
        for (int number = Math.max(1, first); number <= count; number++) {
            Step step = all.get(number - 1);
            if (number > plan.step()) {
                announce.accept(number - 1);
                prepare(step);
            }
            if (taking.size() == plan.brokers().size() || number > first) {
                GrowthPlan reached = plan.withStep(number);
                reached.recordingOrder().stream()
                        .filter(taking::contains)
                        .forEach(broker -> record(broker, reached, step));
            }
        }
    }

    /** Another mqadmin may have made notes earlier. Those count that the first broker has recorded. */
    private void prepare(Step step) {
        GrowthPlan before = plan;
        await(
                () -> {
                    plan = step.preparation().apply(before).withStep(before.step() + 1);
                    return Remaining.NOTHING;
                });
        if (!plan.notes().equals(before.notes())) {
            String first = plan.brokers().get(0);
            record(first, plan, step);
            report.retrying(() -> plan = copyOn(first).orElseThrow(() -> ended(first)));
        }
    }

    /** Call if the topic is not as the plan has found it: only its own first step may have done that. */
    void requireBegunOn(String broker) {
        if (!isOn(broker) && copyOn(broker).isEmpty()) {
            throw new CommandFailed(
                    "topic '%s' has changed on broker '%s' since the plan was made: %s"
                            .formatted(
                                    plan.topic(),
                                    broker,
                                    steps.isEmpty()
                                            ? "run the command again"
                                            : "end the plan with --stop, and begin anew"));
        }
    }

    private void record(String broker, GrowthPlan reached, Step step) {
        boolean isNew = stepOn(broker) < reached.step();
        report.retrying(
                () -> send(broker, new GrowthStep(reached, step.change().apply(broker), false)));
        take(broker, reached);
        if (isNew && plan.brokers().size() > 1) {
            session.call()
                    .detail(
                            "  broker '%s' has recorded step %d for topic '%s'"
                                    .formatted(broker, reached.step(), plan.topic()));
        }
    }

    /** Like {@link Report#await}, but fails if somebody stops the plan or takes the step meanwhile. */
    void await(Supplier<Remaining> remaining) {
        String first = plan.brokers().get(0);
        report.await(
                () -> {
                    if (plan.step() > 0
                            && copyOn(first).orElseThrow(() -> ended(first)).step() > plan.step()) {
                        throw new CommandFailed(
                                "another mqadmin has taken this step; run the command again");
                    }
                    return remaining.get();
                });
    }

    /** Removes the plan from a broker. Refused if another mqadmin has taken it further there. */
    void end(String broker, Supplier<Optional<TopicChange>> change) {
        if (isOn(broker)) {
            GrowthPlan seen = plan.withStep(stepOn(broker));
            report.retrying(() -> send(broker, new GrowthStep(seen, change.get(), true)));
            steps.remove(broker);
        }
    }

    /** Ends the plan on a broker by deleting its topic. A broker that no longer has the plan keeps the topic. */
    void deleteTopic(String broker) {
        if (isOn(broker)) {
            report.retrying(
                    () ->
                            brokers.tell(
                                    broker,
                                    address ->
                                            brokers.admin().growth().deleteTopic(address, plan)));
        }
    }

    private void send(String broker, GrowthStep step) {
        String warning =
                brokers.ask(broker, address -> brokers.admin().growth().record(address, step));
        if (!warning.isEmpty()) {
            report.say("warning: broker '" + broker + "': " + warning);
        }
    }

    private CommandFailed ended(String broker) {
        return new CommandFailed(
                "the plan was stopped on broker '%s', or its topic deleted there; --stop ends what is left of it"
                        .formatted(broker));
    }
}
