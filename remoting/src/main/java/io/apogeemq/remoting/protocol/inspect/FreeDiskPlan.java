package io.apogeemq.remoting.protocol.inspect;

import io.apogeemq.remoting.json.BoundBody;
import java.util.List;

/**
 * What a {@link FreeDiskOrder} does in one replica set. The lists of holders begin with the oldest, and have at most
 * {@link #MAX_ROWS}.
 *
 * @param knownTopics those of the order that exist there, like the groups
 * @param messages given up; one that two groups have not read counts twice
 * @param otherHolders of the files with those messages, or of all files if the order is empty
 * @param otherWork that holds some of these files too, such as a copy job
 * @param freedBytes of the log from its start, on each member
 */
public record FreeDiskPlan(
        List<String> knownTopics,
        List<String> knownGroups,
        long messages,
        List<LogHolder> givenUp,
        int givenUpCount,
        List<LogHolder> otherHolders,
        int otherHolderCount,
        List<String> otherWork,
        long logStart,
        long freedBytes)
        implements BoundBody {

    public static final int MAX_ROWS = 100;

    public FreeDiskPlan {
        knownTopics = List.copyOf(knownTopics);
        knownGroups = List.copyOf(knownGroups);
        givenUp = List.copyOf(givenUp);
        otherHolders = List.copyOf(otherHolders);
        otherWork = List.copyOf(otherWork);
    }
}
