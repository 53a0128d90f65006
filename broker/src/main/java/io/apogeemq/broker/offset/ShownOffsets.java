package io.apogeemq.broker.offset;

import io.apogeemq.remoting.protocol.offset.UpdateConsumerOffsetRequestHeader;
import io.apogeemq.remoting.transport.Connection;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Lets Apache's {@code cloneGroupOffset} skip no message. That tool asks for the progress of one group, and commits
 * those offsets for another. It is shown offsets that give the right lag, and they lie behind open messages if later
 * ones are finished. So its commit of such an offset stands for the first open message.
 *
 * <p>Threads: safe for any thread.
 */
public final class ShownOffsets {
    /** An offset that a tool was shown. */
    public record Shown(String topic, int queueId, long offset) {}

    /** Bounds the memory. A clone needs its answer only for a moment. */
    private static final int MAX_TOOLS = 64;

    private record Answer(String group, Map<Shown, Long> firstOpen) {}

    private final Map<Connection, Answer> latest = new ConcurrentHashMap<>();

    /** @param firstOpen only for the offsets that lie behind an open message */
    public void note(Connection tool, String group, Map<Shown, Long> firstOpen) {
        if (!firstOpen.isEmpty() && latest.size() >= MAX_TOOLS) {
            latest.keySet().stream().findAny().ifPresent(this::forget);
        }
        latest.put(tool, new Answer(group, firstOpen));
        if (firstOpen.isEmpty() || !tool.isOpen()) {
            forget(tool);
        }
    }

    void forget(Connection tool) {
        latest.remove(tool);
    }

    /** The commit that takes the place of this one. Hot: one lookup, in a map that is usually empty. */
    UpdateConsumerOffsetRequestHeader meant(
            UpdateConsumerOffsetRequestHeader commit, Connection client) {
        Answer answer = latest.get(client);
        if (answer == null || answer.group.equals(commit.consumerGroup())) {
            return commit;
        }
        var shown = new Shown(commit.topic(), commit.queueId(), commit.commitOffset());
        return new UpdateConsumerOffsetRequestHeader(
                commit.consumerGroup(),
                shown.topic,
                shown.queueId,
                answer.firstOpen.getOrDefault(shown, shown.offset));
    }
}
