package io.apogeemq.broker.copier;

import io.apogeemq.remoting.json.BoundBody;
import io.apogeemq.remoting.json.WireEnum;
import io.apogeemq.remoting.protocol.copyjob.CopyOrder;
import io.apogeemq.remoting.protocol.redrive.RedriveStatus;
import java.util.Optional;

/**
 * What administrators want of a job. Only they change it.
 *
 * @param slot stands for the job in the {@link CopyMark marks} of its copies; unique among those that {@link Job#keepsSlot keep it}
 * @param logOffset end of the log when it began
 * @param redrive as it was started, if the job is one
 */
public record JobSpec(
        CopyOrder order,
        Wish wish,
        int slot,
        long beganMillis,
        long logOffset,
        Optional<RedriveStatus> redrive)
        implements BoundBody {

    /** A later one overrules an earlier one. */
    public enum Wish {
        RUN,
        FINISH,
        STOP,
        /** Only of a job that has ended: it is no longer listed, and keeps its name. */
        RETIRE;

        static Wish named(String name) {
            return WireEnum.constantOr(name, RUN);
        }
    }

    String name() {
        return order.name();
    }

    JobSpec with(CopyOrder otherOrder, Wish otherWish) {
        return new JobSpec(otherOrder, otherWish, slot, beganMillis, logOffset, redrive);
    }
}
