package io.apogeemq.admin.diagnosis.explain;

import io.apogeemq.admin.cluster.Fanout;
import io.apogeemq.admin.diagnosis.finding.Diagnosis;
import io.apogeemq.admin.diagnosis.finding.Fact;
import io.apogeemq.admin.diagnosis.finding.Finding;
import io.apogeemq.admin.diagnosis.finding.Kind;
import io.apogeemq.client.admin.AdminClient;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * Gives the doctor's findings of stalled groups the severity and the blocking message that the
 * explainer finds. A broker alone sees only that an offset stands still.
 *
 * <p>Threads and errors: see {@link ConsumerExplainer}.
 */
public record StalledGroups(AdminClient admin, Fanout fanout) implements UnaryOperator<Diagnosis> {
    private static final Set<Kind> CAUSES =
            Set.of(Kind.BLOCKED_QUEUE, Kind.BLOCKED_KEY, Kind.QUEUES_NOT_PULLED);
    private static final Set<String> PLACE = Set.of("queueId", "queueOffset", "offsetMsgId");

    @Override
    public Diagnosis apply(Diagnosis ofCluster) {
        var byStall =
                ofCluster.findings().stream()
                        .collect(Collectors.partitioningBy(StalledGroups::isStall));
        List<Finding> all = new ArrayList<>(byStall.get(false));
        all.addAll(fanout.each(byStall.get(true), this::explained));
        return ofCluster.with(all);
    }

    private static boolean isStall(Finding finding) {
        return finding.kind() == Kind.GROUP_IN_TROUBLE && finding.variant().equals("stalled");
    }

    private Finding explained(Finding stall) {
        var explainer = new ConsumerExplainer(admin, fanout, ConsumerExplainer.DEFAULT_PATIENCE);
        return explainer
                .worstOf(stall.about().group(), CAUSES)
                .map(cause -> withCause(stall, cause))
                .orElse(stall);
    }

    private static Finding withCause(Finding stall, Finding cause) {
        Map<String, Fact> facts = new LinkedHashMap<>(cause.facts());
        facts.keySet().retainAll(PLACE);
        facts.putAll(stall.facts());
        return new Finding(
                stall.kind(),
                stall.variant(),
                cause.severity(),
                cause.about(),
                facts,
                stall.arguments(),
                stall.alternative());
    }
}
