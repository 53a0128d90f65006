package io.apogeemq.remoting.protocol.copyjob;

import io.apogeemq.remoting.json.BoundBody;
import java.util.List;

/**
 * Body of the reply to COPY_JOB (30060) and DIVERT_BACKLOG (30063).
 *
 * @param jobs of the broker, by name
 * @param holds what it keeps for the jobs of other brokers
 */
public record CopyJobList(List<CopyStatus> jobs, List<CopyHold> holds) implements BoundBody {

    public CopyJobList {
        jobs = List.copyOf(jobs);
        holds = List.copyOf(holds);
    }

    public CopyJobList(List<CopyStatus> jobs) {
        this(jobs, List.of());
    }
}
