package io.apogeemq.admin.operations.growth;

import io.apogeemq.admin.cluster.Retirement;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.BrokerNode;
import io.apogeemq.client.error.ClientException;
import io.apogeemq.common.error.ShellQuoting;
import io.apogeemq.remoting.protocol.copyjob.CopyStatus;
import io.apogeemq.remoting.protocol.growth.GroupOffsets;
import io.apogeemq.remoting.protocol.growth.GrowthPlan;
import io.apogeemq.remoting.protocol.growth.GrowthPlan.Intake;
import io.apogeemq.remoting.protocol.growth.TopicWork;
import io.apogeemq.remoting.protocol.growth.Work;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Empties a broker by letting consumers read it to the end, so that no send is refused. The plan stays
 * behind its last step, and keeps the broker closed until {@code --stop}.
 */
public final class Drain implements Operation {
    public static final String TARGET = "target"; // a note

    private static final int UNLISTED = 2; // a step

    private final Session session;
    private final Brokers brokers;
    private final AdminClient admin;
    private final RecordedPlan recorded;
    private final String drained;
    private final String target;
    private final SoleTopics soleTopics;
    private final String jobPrefix;

    public Drain(Session session, RecordedPlan recorded) {
        this.session = session;
        this.brokers = session.brokers();
        this.admin = brokers.admin();
        this.recorded = recorded;
        this.drained = recorded.plan().brokers().get(0);
        this.target = recorded.plan().note(TARGET);
        this.soleTopics = new SoleTopics(session, drained, target);
        this.jobPrefix = "drain:" + recorded.plan().id() + ":";
    }

    @Override
    public Plan describe() {
        return new Plan(
                        "drain broker '" + drained + "'",
                        steps().stream().map(Step::words).toList(),
                        List.of(
                                "producers turn to the other brokers; no send is refused",
                                "keys move to other queues, so their order is lost",
                                "consumed messages are not kept (see topicMove)",
                                "a connected broadcasting group blocks until --ignoreGroup names it"))
                .warningOf(new Effects(brokers).without(drained, target));
    }

    @Override
    public List<String> accessGaps() {
        // Producers turn to every broker that shares a topic with it.
        Set<String> others = new TreeSet<>(Set.of(target));
        List<BrokerNode> masters = brokers.admin().cluster().masters();
        for (BrokerNode own : masters) {
            if (own.brokerName().equals(drained)) {
                masters.stream()
                        .filter(it -> it.cluster().equals(own.cluster()))
                        .forEach(it -> others.add(it.brokerName()));
            }
        }
        return brokers.accessGaps(drained, others);
    }

    private List<Step> steps() {
        return List.of(
                Step.of("record the drain, so that no other plan gives it queues", plan -> plan),
                Step.of(
                        "expand to '%s' the topics that are nowhere else or have dead letters, then register it as read-only"
                                .formatted(target),
                        this::unlist),
                Step.of(
                        "wait " + session.routeWaitWords() + " for routes, and until sends cease",
                        Step.after(this::awaitProducers)),
                Step.of(
                        "wait until all is consumed and nothing is unfinished, then close it for writing",
                        this::close),
                Step.of(
                        "check again, and copy its dead letters to '" + target + "'",
                        Step.after(this::empty)));
    }

    @Override
    public Remaining waitingFor() {
        return recorded.plan().step() < UNLISTED
                ? Remaining.NOTHING
                : Remaining.of(List.of(arrivingSends(), pendingWork()));
    }

    @Override
    public Outcome run() {
        List<Step> steps = steps();
        boolean wasDone = recorded.plan().step() == steps.size();
        recorded.advance(steps, steps.size(), session.report()::step);
        if (wasDone) {
            recorded.await(this::pendingWork); // a group may have been reset since
        }
        discardJobs();
        Retirement.announce(admin, drained).ifPresent(session.report()::say);
        return new Outcome(
                "done",
                "Broker '"
                        + drained
                        + "' is drained, and safe to stop."
                        + brokers.leftOn(drained, ""));
    }

    @Override
    public Outcome stop() {
        soleTopics.stop();
        try {
            discardJobs();
        } catch (ClientException e) {
            session.report().say("warning: copy jobs may be left on the target: " + e.getMessage());
        }
        recorded.end(drained, Optional::empty);
        return new Outcome("stopped", "Stopped. Broker '" + drained + "' takes messages again.");
    }

    // ---- the steps

    private GrowthPlan unlist(GrowthPlan plan) {
        soleTopics.expand();
        return plan.withIntake(Intake.UNLISTED);
    }

    private void awaitProducers() {
        soleTopics.expand(); // a send may have created one until now
        session.awaitRoutes();
        recorded.await(this::arrivingSends);
    }

    private Remaining arrivingSends() {
        long before = brokers.ask(drained, admin.growth()::sends);
        session.awaitSends();
        // The counter begins anew at a restart.
        long sends = Math.abs(brokers.ask(drained, admin.growth()::sends) - before);
        return new Remaining(
                sends, "producers with an old route or a fixed queue still send to it");
    }

    private GrowthPlan close(GrowthPlan plan) {
        recorded.await(this::pendingWork);
        return plan.withIntake(Intake.CLOSED);
    }

    /** A late send or a retry may have slipped in before the broker was closed. None can now. */
    private void empty() {
        session.awaitSends();
        soleTopics.expand();
        recorded.await(this::pendingWork);
        List<Work> carried = brokers.work(drained, "", Work.Fate.CARRIED);
        soleTopics.expand(); // the latest of it may need more
        carried.forEach(this::carry);
        new Handover(session, target).unstartedGroups(drained);
    }

    private Remaining pendingWork() {
        // What fills queues comes first, so that whatever ends meanwhile is counted in those.
        List<Remaining> parts = new ArrayList<>(otherPlans());
        parts.add(
                Remaining.ofWork(
                        brokers.work(drained, "", Work.Fate.AWAITED).stream()
                                .filter(it -> !isIgnored(it))));
        parts.add(history(session, drained));
        Set<String> ignored = session.names("ignoreTopic");
        brokers.work(drained, "", Work.Fate.CARRIED).forEach(it -> ignored.add(it.topic()));
        List<TopicWork> topics =
                brokers.ask(drained, admin.growth()::topics).stream()
                        .filter(it -> it.messages() > 0 && !ignored.contains(it.topic()))
                        .toList();
        for (TopicWork work : topics) {
            parts.add(unread(work, work.groups().stream().map(GroupOffsets::group).toList()));
        }
        if (Remaining.of(parts).isNothing()) {
            // A group that is offline may be known to the topic's other brokers only.
            topics.forEach(work -> parts.add(unread(work, admin.topics().groups(work.topic()))));
        }
        return Remaining.of(parts);
    }

    private boolean isIgnored(Work work) {
        return !work.topic().isEmpty()
                && (session.names("ignoreGroup").contains(work.group())
                        || session.names("ignoreTopic").contains(work.topic()));
    }

    /** The messages with a long retention, which nobody can read once the broker has stopped. */
    public static Remaining history(Session session, String drained) {
        if (session.call().has("leaveArchived")) {
            return Remaining.NOTHING;
        }
        String words =
                "only '%s' serves %s: move the topic with topicMove before the drain, or give them up with --leaveArchived";
        return Remaining.of(
                session.brokers().work(drained, "", Work.Fate.LEFT).stream()
                        .filter(Work::isHistory)
                        .map(it -> new Remaining(it.count(), words.formatted(drained, it.words())))
                        .toList());
    }

    /** They can't be completed without this broker. */
    private List<Remaining> otherPlans() {
        return brokers.plans(drained).stream()
                .filter(plan -> !plan.topic().equals(GrowthPlan.WHOLE_BROKER))
                .filter(plan -> !SoleTopics.isOfDrain(plan, drained))
                .map(
                        plan ->
                                "'mqadmin "
                                        + plan.command()
                                        + " -t "
                                        + ShellQuoting.nested(plan.topic())
                                        + "'")
                .map(command -> new Remaining(1, command + " is not complete"))
                .toList();
    }

    private Remaining unread(TopicWork work, Collection<String> known) {
        Set<String> groups = new TreeSet<>(known);
        work.owner().ifPresent(groups::add);
        groups.addAll(work.broadcasting());
        if (groups.isEmpty()) {
            return new Remaining(
                    work.messages(),
                    "no group has consumed the %d messages of '%s' (see topicMove and --ignoreTopic)"
                            .formatted(work.messages(), work.topic()));
        }
        groups.removeAll(session.names("ignoreGroup"));
        return Remaining.of(groups.stream().map(group -> unreadBy(group, work)).toList());
    }

    private static Remaining unreadBy(String group, TopicWork work) {
        if (work.broadcasting().contains(group)) {
            return new Remaining(
                    1,
                    "group '%s' broadcasts '%s', so only its members know what they have read; when they have caught up, add --ignoreGroup %s"
                            .formatted(group, work.topic(), ShellQuoting.nested(group)));
        }
        return Remaining.unread(
                group, work.topic(), work.unread(work.offsetsOf(group), work.ends()));
    }

    /** The job is kept until the step is recorded, so that a repeated step copies nothing twice. */
    private void carry(Work work) {
        var copying = new Copying(session, target, jobPrefix + work.topic());
        if (copying.find().isEmpty()) {
            brokers.requireFit(target);
        }
        new Handover(session, target)
                .carry(drained, work, copying, session.options().rate(), recorded);
        session.report()
                .say(
                        "  "
                                + copying.status().copied()
                                + " messages of '"
                                + work.topic()
                                + "' copied");
    }

    private void discardJobs() {
        for (CopyStatus job : brokers.ask(target, admin.copyJobs()::list)) {
            if (job.order().name().startsWith(jobPrefix)) {
                new Copying(session, target, job.order().name()).discard();
            }
        }
    }
}
