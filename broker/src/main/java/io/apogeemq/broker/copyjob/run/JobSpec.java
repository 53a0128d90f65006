package io.apogeemq.broker.copyjob.run;

import io.apogeemq.remoting.json.JsonBody;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.json.JsonOut;
import io.apogeemq.remoting.protocol.copyjob.CopyOrder;
import io.apogeemq.remoting.protocol.redrive.RedriveStatus;
import java.util.Arrays;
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
        implements JsonBody {

    /** A later one overrules an earlier one. */
    public enum Wish {
        RUN,
        FINISH,
        STOP,
        /** Only of a job that has ended: it is no longer listed, and keeps its name. */
        RETIRE
    }

    String name() {
        return order.name();
    }

    JobSpec with(CopyOrder otherOrder, Wish otherWish) {
        return new JobSpec(otherOrder, otherWish, slot, beganMillis, logOffset, redrive);
    }

    static JobSpec read(JsonObject in) {
        String wish = in.requireString("wish");
        return new JobSpec(
                CopyOrder.read(in.requireObject("order")),
                Arrays.stream(Wish.values())
                        .filter(it -> it.name().equals(wish))
                        .findAny()
                        .orElse(Wish.RUN),
                in.requireInt("slot"),
                in.requireLong("beganMillis"),
                in.requireLong("logOffset"),
                in.has("redrive")
                        ? Optional.of(RedriveStatus.read(in.requireObject("redrive")))
                        : Optional.empty());
    }

    @Override
    public void write(JsonOut out) {
        out.beginObject()
                .member("beganMillis", beganMillis)
                .member("logOffset", logOffset)
                .member("order", order);
        redrive.ifPresent(started -> out.member("redrive", started));
        out.member("slot", slot).member("wish", wish.name()).endObject();
    }
}
