package io.apogeemq.remoting.protocol.register;

import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.json.BoundBody;
import io.apogeemq.remoting.protocol.route.QueueData;
import io.apogeemq.remoting.protocol.topic.TopicConfigTable;
import java.util.List;

/**
 * Body of REGISTER_CHANGES (30089): what a name server lacks of a broker's topics, which may be nothing.
 *
 * @param changed with the version of the whole table
 * @param digest the sum of {@link #digestOf} over all topics that the broker has now
 */
public record TopicChanges(TopicConfigTable changed, List<String> deleted, long digest)
        implements BoundBody {

    /** A flag in the answers to REGISTER_BROKER and QUERY_DATA_VERSION: the name server knows this request. */
    public static final String SUPPORTED = "takesChanges";

    /** A flag in the answer: nothing was registered, because the routes would not have had the digest. */
    public static final String DIFFERS = "topicsDiffer";

    public TopicChanges {
        deleted =
                deleted.stream()
                        .distinct()
                        .filter(it -> !changed.topics().containsKey(it))
                        .toList();
    }

    /** The header of an answer, with {@link #SUPPORTED}. */
    public static CommandHeader offeredIn(CommandHeader answer) {
        return out -> {
            answer.write(out);
            out.put(SUPPORTED, true);
        };
    }

    /** A hash of all that a route says of a topic on one broker. It is part of the protocol. */
    public static long digestOf(String topic, QueueData queues) {
        long hash = topic.length();
        for (int i = 0; i < topic.length(); i++) {
            hash = mix(hash, topic.charAt(i));
        }
        hash = mix(mix(hash, queues.readQueueNums()), queues.writeQueueNums());
        return mix(mix(hash, queues.perm()), queues.topicSysFlag());
    }

    /** Ends like SplitMix64. With a linear hash, two topics could swap their settings and keep the sum. */
    private static long mix(long hash, int value) {
        long mixed = hash * 0x9E3779B97F4A7C15L + value;
        mixed = (mixed ^ (mixed >>> 30)) * 0xBF58476D1CE4E5B9L;
        mixed = (mixed ^ (mixed >>> 27)) * 0x94D049BB133111EBL;
        return mixed ^ (mixed >>> 31);
    }
}
