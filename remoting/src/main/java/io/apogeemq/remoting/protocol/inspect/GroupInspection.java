package io.apogeemq.remoting.protocol.inspect;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.json.BoundBody;
import io.apogeemq.remoting.protocol.heartbeat.SubscriptionData;
import io.apogeemq.remoting.protocol.lag.Failures;
import java.util.List;

/**
 * Body of the reply to INSPECT_GROUP (30085): what only the broker knows about a group. The request
 * has the header of GET_CONSUMER_CONNECTION_LIST. Immutable.
 *
 * @param members one for each connection, so a client id may repeat
 * @param connectedMillis how long the group has had members, at least
 * @param topics those that it subscribes to or has offsets in, if this broker has them
 * @param isQuotaUsedUp whether a pull would have to wait for the group's quota now
 * @param openDeadLetters 0 if the broker keeps no states
 * @param heldKeys some of those that messages wait for, if the group is ordered by key
 */
@Wire.InOrder
public record GroupInspection(
        List<Member> members,
        long connectedMillis,
        List<Lock> locks,
        List<Topic> topics,
        @Wire.Name("quotaUsedUp") boolean isQuotaUsedUp,
        int brokerPermission,
        @Wire.Inline Failures failures,
        @Wire.Default long openDeadLetters,
        List<HeldKey> heldKeys,
        List<SetAside> setAside)
        implements BoundBody {

    /** @param silentMillis since its last heartbeat */
    @Wire.InOrder
    public record Member(
            String clientId,
            String address,
            @Wire.Name("broadcasting") boolean isBroadcasting,
            long silentMillis,
            List<SubscriptionData> subscriptions)
            implements BoundBody {
        public Member {
            subscriptions = List.copyOf(subscriptions);
        }
    }

    /** @param leftMillis until it expires, unless it is renewed */
    @Wire.InOrder
    public record Lock(String topic, int queueId, String clientId, long leftMillis)
            implements BoundBody {}

    /**
     * @param queuesInUse readQueueNums would have to be this for the group to get all messages
     * @param deliveredInDay messages that the group got in the last 24 hours
     * @param mayHaveGotMore whether it may have got messages, other than those of the trial, before
     *     the broker began to count
     * @param stalls the queues in which messages wait
     */
    @Wire.InOrder
    public record Topic(
            String name,
            @Wire.Name("paused") boolean isPaused,
            int queuesInUse,
            long deliveredInDay,
            boolean mayHaveGotMore,
            FilterTrial filter,
            List<Stall> stalls)
            implements BoundBody {
        public Topic {
            stalls = List.copyOf(stalls);
        }
    }

    /**
     * The group's filter, tried on the newest messages until the first match.
     *
     * @param skipped messages that did not match
     * @param tags some of their tags, if none matched
     */
    public record FilterTrial(
            @Wire.Name("matched") boolean hasMatched, long skipped, List<String> tags)
            implements BoundBody {
        /** There is no filter, or nothing to try it on. */
        public static final FilterTrial NONE = new FilterTrial(false, 0, List.of());

        public FilterTrial {
            tags = List.copyOf(tags);
        }
    }

    /**
     * A queue in which messages wait for a connected group.
     *
     * @param millis the group has been at this offset for at least so long
     * @param isFilteredOut the group's filter skips the waiting messages that were tried
     */
    @Wire.InOrder
    public record Stall(
            int queueId,
            long queueOffset,
            long millis,
            @Wire.Name("filteredOut") boolean isFilteredOut)
            implements BoundBody {}

    /**
     * A popped message that later ones of its key wait for.
     *
     * @param key cut to 128 characters; empty if the message has none, or the caller may not read it
     * @param holder the client id, or the address if it is no member; empty if an earlier master gave it out
     * @param sinceMillis when it was first popped, by the broker's clock
     * @param attempts deliveries that have failed
     * @param waiting messages of the key that the broker has come across
     * @param isLookAheadFull whether so many messages of the queue wait that no later one is looked at
     */
    @Wire.InOrder
    public record HeldKey(
            String topic,
            int queueId,
            long queueOffset,
            String key,
            String holder,
            long sinceMillis,
            long heldMillis,
            int attempts,
            int waiting,
            @Wire.Name("lookAheadFull") boolean isLookAheadFull)
            implements BoundBody {}

    public GroupInspection {
        setAside = List.copyOf(setAside);
        heldKeys = List.copyOf(heldKeys);
        members = List.copyOf(members);
        locks = List.copyOf(locks);
        topics = List.copyOf(topics);
    }
}
