package io.apogeemq.remoting.protocol.inspect;

import io.apogeemq.remoting.json.BoundBody;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;

/**
 * How a server fares. Immutable.
 *
 * @param process equal for the servers of one process, which share their files and refusals
 * @param state what its probes answer
 * @param failingTasks the problem of each, by its name
 * @param refusals the most urgent first
 */
public record Vitals(
        String process,
        long uptimeMillis,
        boolean alive,
        boolean ready,
        String state,
        Map<String, String> failingTasks,
        NextStart nextStart,
        List<Refused> refusals)
        implements BoundBody {

    /**
     * What a start would find in the files as they are now.
     *
     * @param expiryMillis when the certificates expire, by their file
     * @param withoutName files of certificates that lack an alternative name
     * @param withoutRoot files of authorities that lack the root of a node's certificate
     */
    public record NextStart(
            List<String> problems,
            Map<String, Long> expiryMillis,
            List<String> withoutName,
            List<String> withoutRoot)
            implements BoundBody {
        public static final NextStart UNTRIED = failing(List.of());

        public static NextStart failing(List<String> problems) {
            return new NextStart(problems, Map.of(), List.of(), List.of());
        }
    }

    /**
     * Body of REPORT_GATEWAY (30124), and what a broker remembers of it.
     *
     * @param host as the broker sees it; empty in the request
     * @param stopped whether it has said that it stops
     */
    public record Gateway(String host, int port, boolean stopped, long silentMillis, Vitals vitals)
            implements BoundBody {
        public static final Duration INTERVAL = Duration.ofSeconds(10);
        public static final int MAX_BYTES = 32 * 1024;

        public String address() {
            return host + ':' + port;
        }

        public boolean isRunning() {
            return !stopped && silentMillis < 3 * INTERVAL.toMillis();
        }

        /** Whether it is gone, and no other has its work: one that has started since or, after a stop on purpose, any. */
        public boolean isMissingAmong(Collection<Gateway> all) {
            return !isRunning()
                    && all.stream()
                            .filter(Gateway::isRunning)
                            .noneMatch(
                                    it ->
                                            stopped
                                                    || it.vitals.uptimeMillis + it.silentMillis
                                                            <= silentMillis);
        }
    }

    /** Body of the reply to GET_VITALS (30123), which has no header. Only brokers know gateways. */
    public record Report(Vitals own, List<Gateway> gateways) implements BoundBody {}

    public Vitals withRefusals(List<Refused> others) {
        return new Vitals(
                process, uptimeMillis, alive, ready, state, failingTasks, nextStart, others);
    }
}
