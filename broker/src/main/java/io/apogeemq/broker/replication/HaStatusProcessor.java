package io.apogeemq.broker.replication;

import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.replica.HaStatus;
import io.apogeemq.remoting.server.Reply;
import io.apogeemq.remoting.server.RequestProcessor;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Shows operators the replicas of a master, or the master of a slave: GET_BROKER_HA_STATUS (907).
 *
 * <p>Threads: any.
 */
public final class HaStatusProcessor implements RequestProcessor {

    private final Replication replication;
    private final Optional<Follower> follower;

    /**
     * @param follower on a slave
     */
    public HaStatusProcessor(Replication replication, Optional<Follower> follower) {

        this.replication = replication;
        this.follower = follower;
    }

    @Override
    public void process(RemotingCommand request, Reply reply) {

        reply.succeed(CommandHeader.EMPTY, status().toJson());
    }

    public HaStatus status() {
        return follower.map(Follower::status).orElseGet(replication::status);
    }

    /** The same as rows of the broker's status. The lag of a master is that of its slowest slave. */
    public Map<String, String> rows() {
        HaStatus now = status();
        List<HaStatus.Replica> slaves = now.replicas();
        Map<String, String> rows = new TreeMap<>();
        rows.put("apogee.haRole", now.isMaster() ? "master" : "slave");
        rows.put("apogee.haEpoch", Integer.toString(now.epoch()));
        rows.put("apogee.haState", now.state());
        rows.put("apogee.haLastChange", now.lastChange());
        if (now.isMaster()) {
            long bytes = slaves.stream().mapToLong(HaStatus.Replica::bytesBehind).max().orElse(0);
            long millis = slaves.stream().mapToLong(HaStatus.Replica::millisBehind).max().orElse(0);
            List<String> inSync =
                    slaves.stream()
                            .filter(HaStatus.Replica::isInSync)
                            .map(HaStatus.Replica::address)
                            .toList();
            rows.put("apogee.haSlavesInSync", inSync.isEmpty() ? "none" : String.join(",", inSync));
            rows.put("apogee.haLagBytes", Long.toString(bytes));
            rows.put("apogee.haLagSeconds", String.format(Locale.ROOT, "%.3f", millis / 1000.0));
        }
        return rows;
    }
}
