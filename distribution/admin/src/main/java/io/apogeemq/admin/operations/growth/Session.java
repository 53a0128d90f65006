package io.apogeemq.admin.operations.growth;

import io.apogeemq.admin.operations.JobContext;
import io.apogeemq.common.concurrent.Clock;
import java.time.Duration;
import java.util.SortedSet;
import java.util.TreeSet;

/** What an {@link Operation} uses during one run of mqadmin. */
public record Session(Brokers brokers, Report report, PlanOptions options, JobContext call) {
    /** How long a send that has passed the broker's checks may take to be stored. */
    private static final Duration SEND_TIME = Duration.ofSeconds(2);

    public static Session of(JobContext call, PlanOptions options) {
        return new Session(new Brokers(call.admin()), new Report(call), options, call);
    }

    /** The values of an option, which may be repeated or separated by commas. */
    public SortedSet<String> names(String option) {
        return new TreeSet<>(call.names(option));
    }

    Session withoutRouteWait() {
        var hurried = new PlanOptions(options.mode(), options.rate(), Duration.ZERO);
        return new Session(brokers, report, hurried, call);
    }

    public Clock clock() {
        return report.clock();
    }

    String routeWaitWords() {
        return TimeLeft.words(options.routeWait());
    }

    /** Gives clients time to fetch a route, which no server can observe. */
    void awaitRoutes() {
        if (!options.routeWait().isZero()) {
            call.detail("  waiting " + routeWaitWords() + " for clients to fetch the route");
            report.sleep(options.routeWait());
        }
    }

    /** Lets sends that are under way arrive. An operator who shortens the wait for routes shortens this too. */
    void awaitSends() {
        Duration routeWait = options.routeWait();
        report.sleep(routeWait.compareTo(SEND_TIME) < 0 ? routeWait.dividedBy(4) : SEND_TIME);
    }
}
