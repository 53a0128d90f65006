package io.apogeemq.remoting.protocol.lite;

import io.apogeemq.common.error.ErrorCategory;
import io.apogeemq.common.error.MqException;
import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.json.BoundBody;
import io.apogeemq.remoting.json.WireJson;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * A change of the channels that a client reads. The body of LITE_SUBSCRIPTION_CTL (200071) is a list of them.
 *
 * <p>Source: lite topics spec, "Requests".
 *
 * @param topic the parent
 * @param offsetOption counts only with {@link Action#PARTIAL_ADD}
 * @param version is not interpreted
 */
public record LiteSubscription(
        Action action,
        String clientId,
        String group,
        String topic,
        @Wire.Name("liteTopicSet") Set<String> liteTopics,
        Optional<OffsetOption> offsetOption,
        @Wire.Default long version)
        implements BoundBody {
    private static final String LIST = "subscriptionSet";

    /** The names are those of the protocol. */
    public enum Action {
        PARTIAL_ADD,
        PARTIAL_REMOVE,
        /** Replaces the client's set. */
        COMPLETE_ADD,
        COMPLETE_REMOVE;

        static Action named(String name) {
            return LiteSubscription.named(Action.class, "action", name);
        }
    }

    public LiteSubscription {
        liteTopics = Collections.unmodifiableSet(new LinkedHashSet<>(liteTopics));
    }

    public static List<LiteSubscription> listOf(byte[] body) {
        return WireJson.object(body).arrayOrEmpty(LIST).toObjects(LiteSubscription.class);
    }

    static <E extends Enum<E>> E named(Class<E> type, String member, String name) {
        try {
            return Enum.valueOf(type, name);
        } catch (IllegalArgumentException e) {
            throw new MqException(
                    ErrorCategory.CALLER,
                    "'" + member + "' is none of " + List.of(type.getEnumConstants()),
                    e);
        }
    }

    /** A body with this change alone. */
    public byte[] toRequestBody() {
        return WireJson.bytes(out -> out.beginObject().objects(LIST, List.of(this)).endObject());
    }
}
