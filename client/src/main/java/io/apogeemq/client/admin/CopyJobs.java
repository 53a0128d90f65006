package io.apogeemq.client.admin;

import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.protocol.copyjob.CopyHold;
import io.apogeemq.remoting.protocol.copyjob.CopyJobList;
import io.apogeemq.remoting.protocol.copyjob.CopyJobRequestHeader;
import io.apogeemq.remoting.protocol.copyjob.CopyOrder;
import io.apogeemq.remoting.protocol.copyjob.CopySizeHeader;
import io.apogeemq.remoting.protocol.copyjob.CopyStatus;
import io.apogeemq.remoting.protocol.copyjob.DivertOrder;
import java.util.List;
import java.util.Optional;

/**
 * Jobs that copy ranges of queues, each message once. A job runs on the master of its target, whose address all methods take,
 * and outlives restarts and failovers. No method waits for the job, and each can be repeated.
 *
 * <p>Threads and errors: see {@link AdminClient}.
 */
public final class CopyJobs {
    private final AdminCalls calls;

    CopyJobs(AdminCalls calls) {
        this.calls = calls;
    }

    /** The estimated size of the copies, as far as the source has their originals now. */
    public long estimatedBytes(String sourceAddress, CopyOrder order) {
        var header = new CopyJobRequestHeader(CopyJobRequestHeader.SIZE, order.name());
        String what = "the size of topic '" + order.sourceTopic() + "'";
        return calls.ask(what, sourceAddress, RequestCode.COPY_JOB, header, order.toJson())
                .fields()
                .as(CopySizeHeader.class)
                .bytes();
    }

    /** Refused unless the broker could start this job, and has room for so many bytes. Changes nothing. */
    public void check(String masterAddress, CopyOrder order, long bytes) {
        CommandHeader header =
                out -> {
                    new CopyJobRequestHeader(CopyJobRequestHeader.CHECK, order.name()).write(out);
                    new CopySizeHeader(bytes).write(out);
                };
        calls.ask(
                "a copy of topic '" + order.sourceTopic() + "'",
                masterAddress,
                RequestCode.COPY_JOB,
                header,
                order.toJson());
    }

    /**
     * Starts a job. If one of that name exists, it takes the rate of the order and continues if it had halted; one that has
     * ended stays so. An order that names other topics than that job's is refused.
     */
    public CopyStatus start(String masterAddress, CopyOrder order) {
        var header = new CopyJobRequestHeader(CopyJobRequestHeader.START, order.name());
        return ask(masterAddress, order.name(), header, order.toJson()).jobs().get(0);
    }

    /** Empty if the broker has no such job. */
    public Optional<CopyStatus> status(String masterAddress, String name) {
        return act(masterAddress, CopyJobRequestHeader.STATUS, name).jobs().stream().findFirst();
    }

    /** All jobs of a broker, by name. */
    public List<CopyStatus> list(String masterAddress) {
        return act(masterAddress, CopyJobRequestHeader.STATUS, "").jobs();
    }

    /** Makes a job that follows its source complete, once it has copied at least all that the source has now. */
    public Optional<CopyStatus> finish(String masterAddress, String name) {
        return act(masterAddress, CopyJobRequestHeader.FINISH, name).jobs().stream().findFirst();
    }

    /** Ends a job soon, and releases the log of its source. The copies stay. */
    public Optional<CopyStatus> stop(String masterAddress, String name) {
        return act(masterAddress, CopyJobRequestHeader.STOP, name).jobs().stream().findFirst();
    }

    /** Frees the name of a job that has ended. Refused for any other; does nothing if there is no such job. */
    public void forget(String masterAddress, String name) {
        act(masterAddress, CopyJobRequestHeader.FORGET, name);
    }

    /** Like {@link #forget}, but the name stays taken, so a late {@link #start} does nothing. */
    public void retire(String masterAddress, String name) {
        CommandHeader header =
                out -> {
                    new CopyJobRequestHeader(CopyJobRequestHeader.FORGET, name).write(out);
                    out.put(CopyJobRequestHeader.KEEPS_NAME, true);
                };
        ask(masterAddress, name, header, new byte[0]);
    }

    /** What a broker keeps for the jobs of other brokers. */
    public List<CopyHold> holds(String sourceAddress) {
        return act(sourceAddress, CopyJobRequestHeader.STATUS, "").holds();
    }

    /** Ends the hold of a job that could not do so itself. A job that still runs holds its source again. */
    public void release(String sourceAddress, String name) {
        act(sourceAddress, CopyJobRequestHeader.RELEASE, name);
    }

    /** Hands the backlog of a group on one broker to a job, or continues that job, also after a stop. */
    public CopyStatus divert(String masterAddress, DivertOrder order) {
        String what =
                "the divert of group '" + order.group() + "' from topic '" + order.topic() + "'";
        return calls.ask(what, masterAddress, RequestCode.DIVERT_BACKLOG, order.toJson())
                .as(CopyJobList.class)
                .jobs()
                .get(0);
    }

    private CopyJobList act(String address, String action, String name) {
        return ask(address, name, new CopyJobRequestHeader(action, name), new byte[0]);
    }

    private CopyJobList ask(String address, String name, CommandHeader header, byte[] order) {
        String what = name.isEmpty() ? "the list of copy jobs" : "copy job '" + name + "'";
        return calls.ask(what, address, RequestCode.COPY_JOB, header, order).as(CopyJobList.class);
    }
}
