package io.apogeemq.grpc.call;

import apache.rocketmq.v2.AckMessageResponse;
import apache.rocketmq.v2.ChangeInvisibleDurationResponse;
import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.Status;
import io.apogeemq.grpc.status.Statuses;
import io.apogeemq.remoting.protocol.inspect.Refused.Stake;
import io.apogeemq.remoting.protocol.inspect.Refused.Subject;

/** Describes refused calls for the doctor. Threads: pure functions. */
final class CallRefusals {
    private static final String SEND = "SendMessage";

    private CallRefusals() {}

    /** The status of those responses that carry more than a status even when they refuse; OK for the others. Hot. */
    static Status statusIn(Object response) {
        if (response instanceof AckMessageResponse it) {
            return it.getStatus();
        } else if (response instanceof ChangeInvisibleDurationResponse it) {
            return it.getStatus();
        }
        return Statuses.OK;
    }

    static Subject byGateway(String method, Code code, CallNames names) {
        return new Subject(
                stake(method, code), method, code.name(), names.topic(), names.group(), "");
    }

    /** Health probes and tools call RPCs that are not offered. */
    static Subject byGrpc(String method, io.grpc.Status.Code code) {
        Stake ofOthers = code == io.grpc.Status.Code.UNIMPLEMENTED ? Stake.NOTHING : Stake.PROGRESS;
        return Subject.of(method.equals(SEND) ? Stake.MESSAGES : ofOthers, method, code.name());
    }

    private static Stake stake(String method, Code code) {
        return switch (method) {
            // A failover causes errors of the server, and SDKs repeat such sends.
            case SEND ->
                    code.getNumber() < Code.INTERNAL_ERROR_VALUE ? Stake.MESSAGES : Stake.PROGRESS;
            // SDKs keep looking up a topic before its first use, and after its last.
            case "QueryRoute", "QueryAssignment" ->
                    code == Code.TOPIC_NOT_FOUND ? Stake.NOTHING : Stake.PROGRESS;
            default -> Stake.PROGRESS;
        };
    }
}
