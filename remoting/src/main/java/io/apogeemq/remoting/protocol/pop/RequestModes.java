package io.apogeemq.remoting.protocol.pop;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.json.BoundBody;
import io.apogeemq.remoting.json.JsonOut;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Body of the reply to GET_ALL_MESSAGE_REQUEST_MODE (402), and the content of {@code messageRequestMode.json}.
 *
 * <p>Source: wire spec, requests-ha-controller.
 *
 * @param byTopic by topic, then by group
 */
public record RequestModes(@Wire.Name(MEMBER) Map<String, Map<String, RequestMode>> byTopic)
        implements BoundBody {
    private static final String MEMBER = "messageRequestModeMap";

    public static RequestModes of(Collection<RequestMode> modes) {
        Map<String, Map<String, RequestMode>> byTopic = new TreeMap<>();
        modes.forEach(
                it ->
                        byTopic.computeIfAbsent(it.topic(), any -> new TreeMap<>())
                                .put(it.consumerGroup(), it));
        return new RequestModes(byTopic);
    }

    public List<RequestMode> all() {
        return byTopic.values().stream().flatMap(groups -> groups.values().stream()).toList();
    }

    /** Writes into an object that is open. */
    public void writeMembers(JsonOut out) {
        out.name(MEMBER).beginObject();
        byTopic.forEach(out::objectsByName);
        out.endObject();
    }
}
