package io.apogeemq.admin.diagnosis.doctor;

import io.apogeemq.admin.cluster.About;
import io.apogeemq.admin.cluster.Asked;
import io.apogeemq.admin.cluster.ClusterSnapshot;
import io.apogeemq.admin.cluster.ClusterWatch;
import io.apogeemq.admin.cluster.Fanout;
import io.apogeemq.admin.cluster.NodeLayout;
import io.apogeemq.admin.cluster.Unknown;
import io.apogeemq.admin.diagnosis.finding.Diagnosis;
import io.apogeemq.admin.diagnosis.finding.Finding;
import io.apogeemq.admin.diagnosis.finding.Findings;
import io.apogeemq.admin.diagnosis.finding.Kind;
import io.apogeemq.admin.diagnosis.finding.Severity;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.remoting.protocol.inspect.Refused;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * Examines a cluster. No request is for a single group, or for a topic that takes messages.
 *
 * <p>Threads: safe for any thread but io threads; {@link #examine} waits for the servers.
 *
 * <p>Errors: a server that fails becomes a finding, or a check that was not made.
 */
public final class Doctor {
    private static final List<Check> CHECKS =
            List.of(
                    new UnreachableServers(),
                    new DisagreeingNameServers(),
                    new WaitingNodes(),
                    new UnsafeZones(),
                    new GoneReplicaSets(),
                    new MissingMasters(),
                    new RefusedSends(),
                    new ClosedTopics(),
                    new SlavesOutOfSync(),
                    new TroubledStandbys(),
                    new AwaitedRestarts(),
                    new EarlyAnswers(),
                    new UnlikeSettings(),
                    new MissingSettings(),
                    new OpenAccess(),
                    new RefusedClients(),
                    new UnlikeAccess(),
                    new UnlikeUsers(),
                    new OldPasswords(),
                    new ExpiringCertificates(),
                    new IncompleteCertificates(),
                    new FailingRestarts(),
                    new ClockSkew(),
                    new TroubledArchives(),
                    new DiskSpace(),
                    new DamagedStores(),
                    new LostMessages(),
                    new ExpiringMessages(),
                    new GrowingDeadLetters(),
                    new OldTransactions(),
                    new EarlyMessages(),
                    new UnorderedGroups(),
                    new TroubledGroups(),
                    new PartialSums(),
                    new UnwellServers());

    /** For a user without Get on the cluster. They need only the routes, and its own topics and groups. */
    private static final List<Check> CHECKS_OF_A_TEAM =
            List.of(
                    new UnreachableServers(),
                    new MissingMasters(),
                    new ClosedTopics(),
                    new ExpiringMessages(),
                    new GrowingDeadLetters(),
                    new OldTransactions(),
                    new UnorderedGroups(),
                    new TroubledGroups(),
                    new PartialSums());

    /** Within this time, a member or controller that a plan moves has handed over or connected. */
    private static final Duration STEP_TIME = Duration.ofSeconds(3);

    /** For a server that has missed the usual timeout. */
    private static final Duration LONG_TIMEOUT = Duration.ofSeconds(10);

    private final ClusterWatch survey;
    private final Check refusals;
    private final UnaryOperator<Diagnosis> refinement;

    /** Uses the connections of the client, with a timeout of its own. */
    public Doctor(AdminClient admin) {
        this(admin, new Fanout());
    }

    /** Shares the threads of its caller. */
    public Doctor(AdminClient admin, Fanout fanout) {
        this(new ClusterWatch(admin, fanout), Refused.PATIENCE);
    }

    /** @param patience how long requests may be refused that their senders repeat by themselves */
    public Doctor(ClusterWatch survey, Duration patience) {
        this(survey, new RefusedRequests(patience), UnaryOperator.identity());
    }

    private Doctor(ClusterWatch survey, Check refusals, UnaryOperator<Diagnosis> refinement) {
        this.survey = survey;
        this.refusals = refusals;
        this.refinement = refinement;
    }

    /** With a last step, which may ask about single groups. */
    public Doctor refinedBy(UnaryOperator<Diagnosis> step) {
        return new Doctor(survey, refusals, step);
    }

    public Diagnosis examine() {
        return refinement.apply(settledLook(false).diagnosis);
    }

    /** The diagnosis with the state of each server, both from the same answers. */
    public ClusterHealth health() {
        Look look = settledLook(true);
        return ClusterHealth.of(look.cluster, refinement.apply(look.diagnosis));
    }

    private record Look(ClusterSnapshot cluster, Diagnosis diagnosis) {}

    private Look settledLook(boolean isGlance) {
        Look first = look(isGlance);
        if (!ChangingNodes.mayExplain(first.diagnosis)) {
            return first;
        }
        survey.pause(STEP_TIME);
        return look(isGlance);
    }

    private Look look(boolean isGlance) {
        ClusterSnapshot cluster = survey.snapshot(isGlance).whole();
        Findings findings = new Findings();
        ClusterWatch patient = survey.withTimeout(LONG_TIMEOUT);
        List<About> late =
                cluster.vitals().timedOut().stream()
                        .filter(it -> !cluster.hangs(NodeLayout.hostOf(it.address())))
                        .toList();
        List<About> slow = patient.answering(late);
        for (About server : slow) {
            findings.add(
                    Finding.of(Kind.SERVER_SLOW, Severity.NOTE, server)
                            .millis("timeoutMillis", Asked.TIMEOUT.toMillis()));
        }
        ClusterSnapshot latest = slow.isEmpty() ? cluster : patient.snapshot(isGlance).whole();
        return new Look(latest, judge(latest, findings));
    }

    private Diagnosis judge(ClusterSnapshot cluster, Findings findings) {
        if (cluster.isLimited()) {
            CHECKS_OF_A_TEAM.forEach(check -> check.run(cluster, findings));
            findings.removeDenied();
            cluster.sets()
                    .down(any -> true)
                    .forEach(
                            it -> findings.unchecked(Kind.REPLICA_SET_GONE, Unknown.NO_ANSWER, it));
            findings.add(Finding.of(Kind.LIMITED_VIEW, Severity.NOTE, About.CLUSTER));
            cluster.layout().ifPresent(any -> findings.speakOfNodes());
            return findings.diagnosis(survey.nameServers());
        }
        refusals.run(cluster, findings);
        CHECKS.forEach(check -> check.run(cluster, findings));
        ChangingNodes.report(cluster, findings);
        NodeFaultFindings.report(cluster, findings);
        DownNodes.report(cluster, findings);
        return findings.diagnosis(survey.nameServers());
    }
}
