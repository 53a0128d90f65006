package io.apogeemq.admin.operations.growth;

import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.client.admin.CopyJobs;
import io.apogeemq.remoting.protocol.copyjob.CopyOrder;
import io.apogeemq.remoting.protocol.copyjob.CopyStatus;
import io.apogeemq.remoting.protocol.copyjob.QueueProgress;
import io.apogeemq.remoting.protocol.growth.TopicWork;
import java.util.Optional;

/**
 * A copy job of a plan, on the broker that receives the copies. Every method can be repeated.
 *
 * @param target name of that broker
 */
record Copying(Session session, String target, String name) {

    /** Fails unless the job could start, and the target has room for its copies. */
    void check(CopyOrder order) {
        Brokers brokers = session.brokers();
        long bytes =
                brokers.ask(order.sourceBroker(), address -> jobs().estimatedBytes(address, order));
        brokers.tell(target, address -> jobs().check(address, order, bytes));
    }

    /** Also continues a job that has halted. */
    void start(CopyOrder order) {
        session.brokers().tell(target, address -> jobs().start(address, order));
    }

    Optional<CopyStatus> find() {
        return session.brokers().ask(target, address -> jobs().status(address, name));
    }

    /** @throws CommandFailed if the job can't go on */
    CopyStatus status() {
        CopyStatus status =
                find().filter(it -> it.state() != CopyStatus.State.STOPPED)
                        .orElseThrow(() -> failed("was stopped"));
        if (status.state() == CopyStatus.State.HALTED) {
            throw failed(
                    "has halted: " + status.problem() + "; mend that and run the command again");
        }
        return status;
    }

    /** What the source had at some time, and is not copied yet. */
    Remaining behind(TopicWork source) {
        CopyStatus status = status();
        long left = uncopied(status, source);
        if (left > 0 && status.state().hasEnded()) {
            throw failed("has ended, but " + left + " messages have arrived since");
        }
        return remaining(status, left);
    }

    /** Whether only a new job can copy the rest. */
    boolean hasEndedEarly(TopicWork source) {
        return find().filter(job -> job.state() != CopyStatus.State.STOPPED)
                .map(job -> job.state().hasEnded() && uncopied(job, source) > 0)
                .orElse(true);
    }

    private static long uncopied(CopyStatus status, TopicWork source) {
        long left = 0;
        for (QueueProgress queue : status.queues()) {
            long next = Math.max(queue.nextOffset(), source.begins().get(queue.queueId()));
            left += Math.max(0, source.ends().get(queue.queueId()) - next);
        }
        return left;
    }

    /** Nothing once the job is complete. */
    Remaining incomplete() {
        CopyStatus status = status();
        return status.state().hasEnded()
                ? Remaining.NOTHING
                : remaining(status, Math.max(1, status.remaining()));
    }

    private static Remaining remaining(CopyStatus status, long left) {
        return new Remaining(
                left,
                "%d messages of '%s' are copied, %d to go%s"
                        .formatted(
                                status.copied(),
                                status.order().sourceTopic(),
                                left,
                                status.problem().isEmpty() ? "" : " (" + status.problem() + ")"));
    }

    /** Makes a job that follows its source end where the source ends now. */
    void finish() {
        session.brokers().tell(target, address -> jobs().finish(address, name));
    }

    /** Frees the name of a job that has ended early, for one that replaces it. */
    void forget() {
        session.brokers().tell(target, address -> jobs().forget(address, name));
    }

    /** Stops the job if it runs. Its name stays taken, so no mqadmin that comes late copies anything again. */
    void discard() {
        Report report = session.report();
        report.retrying(
                () -> session.brokers().tell(target, address -> jobs().stop(address, name)));
        report.await(
                () ->
                        find().filter(status -> !status.state().hasEnded())
                                .map(status -> new Remaining(1, "the copy job is stopping"))
                                .orElse(Remaining.NOTHING));
        report.retrying(
                () -> session.brokers().tell(target, address -> jobs().retire(address, name)));
    }

    CommandFailed failed(String what) {
        return new CommandFailed("copy job '" + name + "' on broker '" + target + "' " + what);
    }

    private CopyJobs jobs() {
        return session.brokers().admin().copyJobs();
    }
}
