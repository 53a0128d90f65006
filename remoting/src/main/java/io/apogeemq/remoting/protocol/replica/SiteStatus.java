package io.apogeemq.remoting.protocol.replica;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.json.BoundBody;
import java.util.List;
import java.util.Optional;

/**
 * Body of the replies to GET_SITE_STATUS (30302) and PROMOTE_STANDBY (30303): what the master of a site knows about
 * the other site.
 *
 * @param nameServers of its own site
 * @param following present if it is a standby
 * @param standbys those that are connected to it
 */
@Wire.InOrder
public record SiteStatus(
        String site,
        List<String> nameServers,
        long logEnd,
        SiteSwitch lastSwitch,
        Optional<Following> following,
        List<Standby> standbys)
        implements BoundBody {
    /** In GET_SITE_STATUS, it asks for the broker names of the other site. The reply has them, separated by ';'. */
    public static final String NAMES_FIELD = "otherBrokerNames";

    private static final long MAX_BYTES_BEHIND = 256 << 20;

    /**
     * How a standby follows the active site.
     *
     * @param master the address of the latest one there; empty if none was found
     * @param state one line for operators
     * @param bytesBehind as far as the standby knows
     * @param completeMillis it has all that was confirmed before this time of the active site; 0: nothing
     * @param millisBehind since that time, or since it became a standby if it has nothing
     * @param problems what a promotion would lose, or what would keep users out after it
     */
    @Wire.Default
    @Wire.InOrder
    public record Following(
            String master,
            @Wire.Name("connected") boolean isConnected,
            String state,
            long bytesBehind,
            long completeMillis,
            long millisBehind,
            List<String> problems)
            implements BoundBody {
        public Following {
            problems = List.copyOf(problems);
        }

        /** Whether a hand-over has to wait: neither site takes messages while the rest is copied. */
        public boolean isFarBehind() {
            return bytesBehind > MAX_BYTES_BEHIND;
        }
    }

    /** A standby as the active site sees it. */
    public record Standby(
            String address, @Wire.Default long bytesBehind, @Wire.Default long millisBehind)
            implements BoundBody {}

    public SiteStatus {
        nameServers = List.copyOf(nameServers);
        standbys = List.copyOf(standbys);
    }

    public boolean isStandby() {
        return following.isPresent();
    }
}
