package io.apogeemq.broker.flow;

import io.apogeemq.broker.group.ProducerGroups;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.send.SendHints;
import io.apogeemq.remoting.server.Reply;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.StoreState;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Refuses sends while a disk is short of space: to some topics, or to all. The processes that read the oldest log file
 * may go on, since a listener that can't send can't catch up.
 *
 * <p>Threads: {@code retention} changes it, and io threads ask. Hot: one volatile read while the disk has room.
 */
public final class DiskRefusals {

    /** The host and the process of a client id. Producer and consumer are separate clients, but share these by default. */
    private static final Pattern CLIENT_ID = Pattern.compile("([^@]*)(?:@(\\d+)(?=[#@]|$))?");

    private static final String UNKNOWN = "";

    /** @param readers the ids of their processes, by host */
    private record Shortage(
            Set<String> topics,
            String why,
            Map<String, Set<String>> readers,
            Set<String> heldTopics) {}

    private record Origin(String host, String process) {
        static Origin of(String clientId) {
            Matcher id = CLIENT_ID.matcher(clientId);
            return id.lookingAt() && id.group(2) != null
                    ? new Origin(id.group(1), id.group(2))
                    : new Origin(id.group(1), UNKNOWN);
        }
    }

    private final MessageStore store;
    private final ProducerGroups producers;
    private volatile Shortage shortage; // null while the disk has room

    DiskRefusals(MessageStore store, ProducerGroups producers) {
        this.store = store;
        this.producers = producers;
    }

    /**
     * @param why completes the refusal of one of those topics
     * @param readerIds the client ids of the consumers that read the oldest files
     * @param heldTopics those that they read there
     */
    public void begin(
            Set<String> topics, String why, Set<String> readerIds, Set<String> heldTopics) {
        Map<String, Set<String>> readers =
                readerIds.stream()
                        .map(Origin::of)
                        .collect(
                                Collectors.groupingBy(
                                        Origin::host,
                                        Collectors.mapping(Origin::process, Collectors.toSet())));
        shortage = new Shortage(topics, why, readers, heldTopics);
    }

    public void end() {
        shortage = null;
    }

    /** Those that are refused although others are not. */
    public Set<String> topics() {
        Shortage now = shortage;
        return now == null ? Set.of() : now.topics;
    }

    /** @throws RequestRefused unless the disk has room for this send */
    public void requireRoom(String topic, RemotingCommand send, Reply reply) {
        Shortage now = shortage;
        if (now == null) {
            return;
        }
        boolean isFlood = now.topics.contains(topic);
        String why = store.state() instanceof StoreState.NotWritable all ? all.detail() : null;
        if ((isFlood || why != null) && !mayPass(now, topic, isFlood, send, reply)) {
            throw RequestRefused.unavailable(
                    why != null ? why : "topic '" + topic + "' takes no messages: " + now.why);
        }
    }

    /** A sender that may just be a neighbour of a reader adds to no flood. No reader adds to the flood that it reads. */
    private boolean mayPass(
            Shortage now, String topic, boolean isFlood, RemotingCommand send, Reply reply) {
        if (now.readers.isEmpty()) {
            return false;
        }
        String ofConnection = producers.clientIdOf(reply.connection()).orElse("");
        Origin sender = Origin.of(send.fields().stringOr(SendHints.SENDER_ID, ofConnection));
        Set<String> processes = now.readers.getOrDefault(sender.host, Set.of());
        if (!sender.process.equals(UNKNOWN) && processes.contains(sender.process)) {
            return !isFlood || !now.heldTopics.contains(topic);
        }
        return !isFlood
                && !processes.isEmpty()
                && (sender.process.equals(UNKNOWN) || processes.contains(UNKNOWN));
    }
}
