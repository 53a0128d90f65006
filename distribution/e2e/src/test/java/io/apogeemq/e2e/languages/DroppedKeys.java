package io.apogeemq.e2e.languages;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.alibaba.fastjson2.JSON;
import com.alibaba.fastjson2.JSONObject;
import io.apogeemq.common.group.GroupName;
import io.apogeemq.e2e.failover.ThreeNodes;
import io.apogeemq.e2e.languages.UnsentRetries.Copy;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the keys of the {@link UnsentRetries}. The client sends back all behind the first failure of a batch
 * without calling the listener, so only the nodes know the id and the offset of each copy.
 */
final class DroppedKeys {
    private final ThreeNodes nodes;
    private final Path folder;
    private final String topicAndGroup;
    private List<Copy> copies = List.of();
    private long failedSendBacks;

    DroppedKeys(ThreeNodes nodes, Path folder, String topicAndGroup) {
        this.nodes = nodes;
        this.folder = folder;
        this.topicAndGroup = topicAndGroup;
    }

    /** Reads the topics only after a new failure, because the tool takes CPU time from the nodes. */
    Set<String> find() throws IOException {
        var unsent = UnsentRetries.in(folder);
        if (unsent.failedSendBacks() > failedSendBacks) {
            copies = readCopies();
            failedSendBacks = unsent.failedSendBacks();
        }
        return copies.stream().filter(unsent::includes).map(Copy::key).collect(Collectors.toSet());
    }

    /** The proof holds only if the nodes give a message the same id and offset as the client does. */
    void assertFinds(List<ClientProcess.Event> deliveries) {
        Set<String> stored =
                readCopies().stream()
                        .map(it -> it.messageId() + " " + it.physicalOffset())
                        .collect(Collectors.toSet());
        assertEquals(
                List.of(),
                deliveries.stream().filter(it -> !stored.contains(it.details())).toList());
    }

    private List<Copy> readCopies() {
        return Stream.of(topicAndGroup, GroupName.retryTopic(topicAndGroup))
                .map(topic -> nodes.mqadmin("printMsg --output json -t " + topic))
                .flatMap(json -> JSON.parseObject(json).getJSONArray("messages").stream())
                .map(message -> copyOf((JSONObject) message))
                .toList();
    }

    private static Copy copyOf(JSONObject message) {
        return new Copy(
                message.getString("body"),
                message.getString("msgId"),
                message.getIntValue("reconsumeTimes"),
                message.getLongValue("commitLogOffset"));
    }
}
