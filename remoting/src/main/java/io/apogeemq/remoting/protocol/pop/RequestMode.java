package io.apogeemq.remoting.protocol.pop;

import io.apogeemq.common.error.ErrorCategory;
import io.apogeemq.common.error.MqException;
import io.apogeemq.remoting.json.JsonBody;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.json.JsonOut;
import io.apogeemq.remoting.json.WireEnum;
import io.apogeemq.remoting.json.WireJson;

/**
 * Body of SET_MESSAGE_REQUEST_MODE (401): whether the members of a group that ask the broker for their queues
 * (QUERY_ASSIGNMENT) pull or pop a topic.
 *
 * <p>Source: wire spec, requests-core, "SET_MESSAGE_REQUEST_MODE".
 *
 * @param popShareQueueNum a member also pops the queues of so many others; 0 or less: all pop all queues
 */
public record RequestMode(String topic, String consumerGroup, Mode mode, int popShareQueueNum)
        implements JsonBody {

    /** The names are those of the protocol, also in assignments. */
    public enum Mode {
        PULL,
        POP
    }

    public static RequestMode fromJson(byte[] body) {
        return read(WireJson.object(body));
    }

    public static RequestMode read(JsonObject in) {
        String mode = WireEnum.REQUEST_MODE.nameOr(in, "mode", Mode.PULL.name());
        if (!mode.equals(Mode.PULL.name()) && !mode.equals(Mode.POP.name())) {
            throw new MqException(
                    ErrorCategory.CALLER, "mode '" + mode + "' is not known: use PULL or POP");
        }
        return new RequestMode(
                in.requireString("topic"),
                in.requireString("consumerGroup"),
                Mode.valueOf(mode),
                in.intOr("popShareQueueNum", 0));
    }

    @Override
    public void write(JsonOut out) {
        out.beginObject()
                .member("consumerGroup", consumerGroup)
                .member("mode", mode.name())
                .member("popShareQueueNum", popShareQueueNum)
                .member("topic", topic)
                .endObject();
    }
}
