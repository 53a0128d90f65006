package io.apogeemq.remoting.protocol.query;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.json.BoundBody;
import io.apogeemq.remoting.json.JsonBody;
import io.apogeemq.remoting.json.WireEnum;
import io.apogeemq.remoting.json.WireJson;
import java.util.List;
import java.util.Locale;

/**
 * What has become of a message, as the reply to GET_MESSAGE_STATES (30141) lists it. A message has one state of its
 * own, or one for each group in which it has failed or is set aside.
 *
 * @param group empty unless the state holds for one group
 * @param dueMillis when the wait ends, or was to end; 0 if nothing waits for a time
 * @param retry number of the next or current retry, from 1; 0 if there is none
 * @param maxRetries 0 if it is not known
 * @param copyId offset id of the newest record, which the state describes
 */
@Wire.Default
public record MessageState(
        Kind kind, String group, long dueMillis, int retry, int maxRetries, String copyId)
        implements BoundBody {
    /** The states. */
    public enum Kind implements WireEnum.Renamed {
        /** Consumers can get it. */
        IN_TOPIC,
        WAITING,
        RECALLED,
        OPEN_TRANSACTION,
        ROLLED_BACK,
        /** The broker has stopped asking the producer. */
        GIVEN_UP,
        /** Its topic was deleted while it waited. */
        DROPPED,
        /** It waits no longer, and the log does not show why. */
        ENDED,
        RETRY,
        /** Its last attempt has failed, and it becomes a dead letter when its lease ends. */
        OUT_OF_RETRIES,
        /** An open one. */
        DEAD_LETTER,
        DEAD_LETTER_DISMISSED,
        /** Its copy is on another broker, or in another topic. */
        DEAD_LETTER_REDRIVEN,
        /** A drain has copied it to another broker. */
        DEAD_LETTER_MOVED,
        /** Sent again, and not yet consumed. */
        REDRIVEN,
        /** After it had failed. */
        CONSUMED,
        /** Only the master knows, or only a later release. */
        UNKNOWN,
        /** It has reached a member that does not want it, and waits for one that does. */
        SET_ASIDE;

        static Kind named(String name) {
            return WireEnum.constantOr(name, UNKNOWN);
        }

        @Override
        public String wireName() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    public static List<MessageState> listFromJson(byte[] body) {
        return WireJson.object(body).arrayOrEmpty("states").toObjects(MessageState.class);
    }

    public static JsonBody listToJson(List<MessageState> states) {
        return out -> out.beginObject().objects("states", states).endObject();
    }
}
