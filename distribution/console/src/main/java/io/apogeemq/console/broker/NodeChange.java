package io.apogeemq.console.broker;

import io.apogeemq.admin.cluster.NodeLayout;
import io.apogeemq.admin.diagnosis.doctor.ChangingNodes;
import io.apogeemq.admin.diagnosis.finding.Finding;
import io.apogeemq.console.api.Doc;
import io.apogeemq.console.api.PageOnly;
import io.apogeemq.remoting.protocol.inspect.PlanProgress;
import java.util.List;
import java.util.Optional;

/** The nodes that are being added or removed, and how far that is. */
public record NodeChange(
        List<String> joining,
        List<String> leaving,
        @Doc("Absent while the controllers have no leader") Optional<Step> step,
        @PageOnly Finding words) {

    /** What happens now. */
    public record Step(
            PlanProgress.Stage stage,
            @Doc("Empty if the step concerns no replica set") String set,
            @Doc("Empty if the step concerns no node") String node,
            @Doc("Of all copies that are still to be made") long bytesLeft,
            @Doc("For those copies, at the rate so far") Optional<Long> secondsLeft) {

        static Step of(PlanProgress it) {
            return new Step(
                    it.stage(),
                    it.set(),
                    it.node(),
                    it.bytesLeft(),
                    Optional.of(it.secondsLeft())
                            .filter(seconds -> seconds != PlanProgress.UNKNOWN));
        }
    }

    /** Empty if the plan is done. */
    static Optional<NodeChange> of(NodeLayout layout) {
        return ChangingNodes.progressOf(layout)
                .map(
                        words ->
                                new NodeChange(
                                        layout.plan().joining(),
                                        layout.plan().leaving(),
                                        layout.progress().map(Step::of),
                                        words));
    }
}
