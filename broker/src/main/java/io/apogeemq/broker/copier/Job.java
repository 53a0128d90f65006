package io.apogeemq.broker.copier;

import io.apogeemq.remoting.protocol.copyjob.CopyStatus;

/**
 * A copy job at one moment.
 *
 * @param waitsFor what keeps it from going on just now; empty if nothing does
 */
public record Job(JobSpec spec, JobProgress progress, String waitsFor) {

    public String name() {
        return spec.name();
    }

    public boolean hasEnded() {
        return progress.state().hasEnded();
    }

    /** Whether its marks may still be searched for: a stop can leave copies that are not counted. */
    boolean keepsSlot() {
        return !hasEnded() || progress.copiesFrom() != JobProgress.ALL_COUNTED;
    }

    public boolean isRetired() {
        return spec.wish() == JobSpec.Wish.RETIRE;
    }

    public boolean isRedrive() {
        return spec.redrive().isPresent();
    }

    /** As tools see it. */
    public CopyStatus status() {
        return new CopyStatus(
                spec.order(),
                progress.state(),
                spec.beganMillis(),
                progress.endedMillis(),
                progress.queues(),
                waitsFor.isEmpty() ? progress.problem() : waitsFor);
    }
}
