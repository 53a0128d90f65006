package io.apogeemq.console.pending;

import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.BrokerNode;
import io.apogeemq.console.api.Doc;
import io.apogeemq.console.api.NoInput;
import io.apogeemq.console.api.Required;
import io.apogeemq.console.frame.Call;
import io.apogeemq.console.frame.Link;
import io.apogeemq.console.frame.Site;
import io.apogeemq.console.roster.Answers;
import io.apogeemq.console.roster.Roster;
import io.apogeemq.http.HttpError;
import io.apogeemq.remoting.protocol.copyjob.CopyOrder;
import io.apogeemq.remoting.protocol.copyjob.CopyStatus;
import java.util.Comparator;
import java.util.List;

/** The copy jobs of all masters, and the log that these keep for the jobs of others. */
public final class CopyJobPages {
    /** A job, which runs on the broker of its target. */
    public record Job(
            String brokerName,
            String name,
            CopyStatus.State state,
            String sourceBroker,
            String sourceTopic,
            String targetTopic,
            long copied,
            long remaining,
            long beganMillis,
            @Doc("Why it has halted, or what it waits for") String problem) {

        private static Job of(BrokerNode broker, CopyStatus status) {
            CopyOrder order = status.order();
            return new Job(
                    broker.brokerName(),
                    order.name(),
                    status.state(),
                    order.sourceBroker(),
                    order.sourceTopic(),
                    order.targetTopic(),
                    status.copied(),
                    status.remaining(),
                    status.beganMillis(),
                    status.problem());
        }
    }

    /** A topic whose log a broker keeps for a job of another one. */
    public record Hold(String brokerName, String job, String topic, String targetBroker) {}

    /** Jobs, those that have not ended first. */
    public record Listing(List<Job> jobs, List<Hold> holds, List<String> problems) {}

    /** Names a job, or the hold for one. */
    public record Name(@Required String brokerName, @Required String name) {}

    private final AdminClient admin;
    private final Roster roster;

    public CopyJobPages(Site site, AdminClient admin, Roster roster) {
        this.admin = admin;
        this.roster = roster;
        site.view("/copy-jobs", NoInput.class, Listing.class, this::list)
                .page("pending/copyJobs.jte")
                .api("List copy jobs, and the log that brokers keep for them");
        site.action("/copy-jobs/stop", Name.class, Job.class, this::stop)
                .form((in, out) -> Link.to("copy-jobs").done("pending.stopped"))
                .api("Stop a copy job; its copies stay");
        site.action("/copy-jobs/release", Name.class, Hold.class, this::release)
                .form((in, out) -> Link.to("copy-jobs").done("pending.released"))
                .api("Keep no log for a job whose own broker is gone");
    }

    private Listing list(Call call, NoInput none) {
        Answers<Listing> answers =
                roster.all()
                        .masters()
                        .ask(broker -> new Listing(jobs(broker), holds(broker), List.of()))
                        .requireAny();
        return new Listing(
                answers.values().stream()
                        .flatMap(it -> it.jobs().stream())
                        .sorted(
                                Comparator.comparing((Job job) -> job.state().hasEnded())
                                        .thenComparingLong(job -> -job.beganMillis()))
                        .toList(),
                answers.values().stream().flatMap(it -> it.holds().stream()).toList(),
                answers.problems());
    }

    private List<Job> jobs(BrokerNode broker) {
        return admin.copyJobs().list(broker.address()).stream()
                .map(it -> Job.of(broker, it))
                .toList();
    }

    private List<Hold> holds(BrokerNode broker) {
        return admin.copyJobs().holds(broker.address()).stream()
                .map(it -> new Hold(broker.brokerName(), it.job(), it.topic(), it.targetBroker()))
                .toList();
    }

    private Job stop(Call call, Name job) {
        BrokerNode broker = admin.cluster().master(job.brokerName());
        return admin.copyJobs()
                .stop(broker.address(), job.name())
                .map(status -> Job.of(broker, status))
                .orElseThrow(() -> unknown(call, job));
    }

    private Hold release(Call call, Name job) {
        BrokerNode broker = admin.cluster().master(job.brokerName());
        Hold hold =
                holds(broker).stream()
                        .filter(it -> it.job().equals(job.name()))
                        .findAny()
                        .orElseThrow(() -> unknown(call, job));
        admin.copyJobs().release(broker.address(), job.name());
        return hold;
    }

    private static HttpError unknown(Call call, Name job) {
        return new HttpError(404, call.ui().t("pending.noSuchJob", job.brokerName(), job.name()));
    }
}
