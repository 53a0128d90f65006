package io.apogeemq.admin.diagnosis.explain;

import io.apogeemq.admin.cluster.About;
import io.apogeemq.admin.cluster.ClusterSnapshot;
import io.apogeemq.admin.cluster.Fanout;
import io.apogeemq.admin.cluster.Registry;
import io.apogeemq.admin.cluster.Unknown;
import io.apogeemq.admin.diagnosis.finding.Diagnosis;
import io.apogeemq.admin.diagnosis.finding.Finding;
import io.apogeemq.admin.diagnosis.finding.Findings;
import io.apogeemq.admin.diagnosis.finding.Kind;
import io.apogeemq.admin.diagnosis.finding.Severity;
import io.apogeemq.client.admin.AdminClient;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Says why a consumer group does not progress.
 *
 * <p>Threads: safe for any thread but io threads; {@link #explain} waits for the servers.
 *
 * <p>Errors: a server that fails becomes a finding, or a check that was not made.
 */
public final class ConsumerExplainer {
    /** Longer than a long poll and a commit together, after which an offset moves even under a filter. */
    public static final Duration DEFAULT_PATIENCE = Duration.ofSeconds(30);

    private static final List<Check> CHECKS =
            List.of(
                    new UnreachableBrokers(),
                    new BrokersWithoutGroup(),
                    new NoMember(),
                    new Paused(),
                    new DisabledConsumption(),
                    new DuplicateClientIds(),
                    new DifferentSubscriptions(),
                    new UnreadableTopics(),
                    new UnreadableQueues(),
                    new LockedQueues(),
                    new BlockedQueues(),
                    new BlockedKeys(),
                    new FailingListener(),
                    new FilterMatchesNothing(),
                    new OverQuota(),
                    new QueuesNotPulled(),
                    new TooSlow(),
                    new IdleMembers(),
                    new OpenDeadLetters(),
                    new RetryLimits());

    private final AdminClient admin;
    private final Fanout fanout;
    private final Duration patience;

    /** Uses the connections of the client, with a timeout of its own. */
    public ConsumerExplainer(AdminClient admin) {
        this(admin, DEFAULT_PATIENCE);
    }

    /** @param patience how long a message may wait, or an offset stand still, before it counts */
    public ConsumerExplainer(AdminClient admin, Duration patience) {
        this(admin, new Fanout(), patience);
    }

    /** Shares the threads of its caller. */
    public ConsumerExplainer(AdminClient admin, Fanout fanout, Duration patience) {

        this.admin = admin;
        this.fanout = fanout;
        this.patience = patience;
    }

    public Diagnosis explain(String group) {
        var survey = new GroupSurvey(admin.connections(), fanout, group, patience);
        Diagnosis all = diagnose(group, survey, Findings.MAX_PER_KIND);
        return all.with(fanout.each(all.findings(), survey::withMessage));
    }

    /** The worst finding of these kinds. It reads at most one message, since many groups are asked at once. */
    Optional<Finding> worstOf(String group, Set<Kind> kinds) {
        var survey = new GroupSurvey(admin.connections(), fanout, group, patience);
        return diagnose(group, survey, 0).findings().stream()
                .filter(it -> kinds.contains(it.kind()))
                .findFirst()
                .map(survey::withMessage);
    }

    private Diagnosis diagnose(String group, GroupSurvey survey, int maxMessages) {
        Findings findings = new Findings();
        ClusterSnapshot cluster = ClusterSnapshot.of(admin, fanout);
        Registry registry = cluster.registry();
        if (registry.reachable().isEmpty()) {
            findings.addUnreachable(registry);
        } else if (registry.brokers().isEmpty()) {
            findings.add(
                    Finding.of(Kind.NO_BROKER, Severity.CRITICAL, About.CLUSTER)
                            .names("nameServers", registry.reachable()));
        } else if (group.isBlank()) { // a broker would take it for all groups
            findings.add(NoMember.unknown(group));
        } else {
            GroupFacts facts = survey.gather(registry, maxMessages);
            CHECKS.forEach(check -> check.run(facts, findings));
            List<String> gone = cluster.sets().down(facts::isInCluster);
            if (!gone.isEmpty() && findings.count(Kind.UNKNOWN_GROUP) > 0) {
                findings.remove(it -> it.kind() == Kind.UNKNOWN_GROUP);
                gone.forEach(it -> findings.unchecked(Kind.UNKNOWN_GROUP, Unknown.NO_ANSWER, it));
            }
            Stream.concat(gone.stream(), cluster.sets().withoutMaster(facts::isInCluster).stream())
                    .forEach(
                            it ->
                                    findings.unchecked(
                                            Kind.QUEUES_NOT_PULLED, Unknown.NO_ANSWER, it));
            findings.markPartial(
                    facts.setsWithout(BrokerView::lag, gone),
                    Set.of(Kind.NO_MEMBER, Kind.PAUSED, Kind.TOO_SLOW));
            findings.markPartial(
                    facts.setsWithout(BrokerView::inspection, gone),
                    Set.of(Kind.OPEN_DEAD_LETTERS, Kind.SET_ASIDE));
        }
        if (findings.count(Kind.NO_BROKER) + findings.count(Kind.BROKER_UNREACHABLE) > 0
                && !cluster.nodes().isEmpty()) {
            findings.speakOfNodes();
        }
        return findings.diagnosis(admin.connections().nameServers().addresses());
    }
}
