package io.apogeemq.admin.diagnosis.explain;

import io.apogeemq.admin.diagnosis.finding.Finding;
import io.apogeemq.admin.diagnosis.finding.Findings;
import io.apogeemq.admin.diagnosis.finding.Kind;
import io.apogeemq.admin.diagnosis.finding.Severity;
import io.apogeemq.common.topic.QueuePermission;
import io.apogeemq.remoting.protocol.inspect.GroupInspection;
import io.apogeemq.remoting.protocol.route.QueueData;
import java.util.Optional;

/** Queues beyond {@code readQueueNums} that get messages, or still have some. */
final class UnreadableQueues implements Check {
    @Override
    public void run(GroupFacts group, Findings findings) {
        for (GroupFacts.Placement at : group.placements(Kind.UNREADABLE_QUEUES, findings)) {
            QueueData queues = at.queues();
            long waiting = at.broker().lag(at.topic()).map(it -> it.lag().unreadable()).orElse(0L);
            boolean getsMore =
                    queues.writeQueueNums() > queues.readQueueNums()
                            && QueuePermission.isWritable(queues.perm());
            if (waiting == 0 && !getsMore) {
                continue;
            }
            Optional<Finding.Builder> planned =
                    group.planned(at, Kind.UNREADABLE_QUEUES, Severity.WARNING);
            if (planned.isPresent()) {
                findings.add(planned.get().count("waiting", waiting));
                continue;
            }
            int inUse =
                    at.broker()
                            .inspected(at.topic())
                            .map(GroupInspection.Topic::queuesInUse)
                            .orElse(queues.writeQueueNums());
            findings.add(
                    Finding.of(
                                    Kind.UNREADABLE_QUEUES,
                                    waiting > 0 ? Severity.CRITICAL : Severity.WARNING,
                                    group.about(at.broker()).inTopic(at.topic()))
                            .variant(waiting > 0 ? "" : "setting")
                            .count("waiting", waiting)
                            .position("readQueueNums", queues.readQueueNums())
                            .position("queuesInUse", inUse)
                            .command(at.update(inUse, 0)));
        }
    }
}
