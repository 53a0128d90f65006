package io.apogeemq.remoting.protocol.inspect;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.json.BoundBody;
import java.time.Duration;

/**
 * Requests of one kind that a server has refused for one reason. A name is empty if it is unknown or hidden. Immutable.
 *
 * @param client the address of the latest sender
 * @param text of the latest answer
 * @param spanMillis from the first refusal to the latest
 * @param quietMillis since the latest
 */
public record Refused(
        Subject subject, String client, String text, long count, long spanMillis, long quietMillis)
        implements BoundBody {
    /** Clients learn of a restart or a new route within 30 seconds. What they are refused until then mends itself. */
    public static final Duration PATIENCE = Duration.ofSeconds(40);

    /** Fewer refusals are an accident. */
    public static final int REPEATED = 3;

    /** More than one send makes with its retries. */
    private static final int BURST = 10;

    /** What is at stake, the most first. */
    public enum Stake {
        /** A send or a connection, whose application gets an error at once. */
        MESSAGES,
        /** What clients and servers repeat by themselves. */
        PROGRESS,
        /** Questions of tools, and lookups of topics that may not be needed yet. */
        NOTHING
    }

    /**
     * What refusals have in common that are counted together.
     *
     * @param port tells the servers of a process apart; 0 if it is unknown, or the whole process has refused
     */
    public record Subject(
            Stake stake,
            String request,
            String reason,
            @Wire.Sparse String topic,
            @Wire.Sparse String group,
            @Wire.Sparse String user,
            @Wire.Sparse int port)
            implements BoundBody {
        public Subject(
                Stake stake,
                String request,
                String reason,
                String topic,
                String group,
                String user) {
            this(stake, request, reason, topic, group, user, 0);
        }

        public static Subject of(Stake stake, String request, String reason) {
            return new Subject(stake, request, reason, "", "", "");
        }

        public Subject naming(String topic, String group, String user) {
            return new Subject(stake, request, reason, topic, group, user, port);
        }

        public Subject at(int port) {
            return new Subject(stake, request, reason, topic, group, user, port);
        }
    }

    /** Whether these are more than an accident. */
    public boolean isNotable(Duration patience) {
        return (count >= REPEATED && spanMillis >= patience.toMillis())
                || (count >= BURST && subject.stake == Stake.MESSAGES);
    }

    /** Whether applications suffer from them now. The doctor and the alerts both go by this. */
    public boolean isAlarming(Duration patience) {
        return isNotable(patience)
                && subject.stake != Stake.NOTHING
                && quietMillis < PATIENCE.toMillis();
    }
}
