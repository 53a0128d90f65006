package io.apogeemq.broker.pop;

import io.apogeemq.broker.core.Core;
import io.apogeemq.broker.offset.OffsetReader;
import io.apogeemq.broker.offset.QueueStanding;
import io.apogeemq.remoting.protocol.copyjob.CopyRange;
import java.util.List;

/** A group that may pop: beyond its committed offsets, the leases tell what it has finished. */
final class LeaseReader extends OffsetReader {
    private final PopFeature pops;

    LeaseReader(Core core, PopFeature pops, String group, String storedTopic) {
        super(core.offsets().committed(), core.host().store(), group, storedTopic);
        this.pops = pops;
    }

    @Override
    public QueueStanding standing(int queueId) {
        QueueStanding at = super.standing(queueId);
        var open = pops.queue(group, topic, queueId).flatMap(it -> it.ledger().standing());
        return new QueueStanding(at.committed(), at.begin(), at.end(), open);
    }

    @Override
    public boolean isPopping() {
        return pops.isPopping(group, topic);
    }

    private boolean isAtLease(QueueStanding at) {
        return at.open().filter(it -> it.oldest() == at.committed()).isPresent();
    }

    @Override
    public List<CopyRange> finished(int queueId) {
        return isAtLease(standing(queueId))
                ? pops.queue(group, topic, queueId)
                        .map(it -> it.ledger().finished())
                        .orElse(List.of())
                : List.of();
    }

    @Override
    public void finish(List<CopyRange> ranges) {
        pops.finish(group, topic, ranges);
    }
}
