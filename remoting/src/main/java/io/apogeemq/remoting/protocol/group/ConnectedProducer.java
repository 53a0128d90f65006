package io.apogeemq.remoting.protocol.group;

import io.apogeemq.remoting.json.JsonBody;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.json.JsonOut;
import io.apogeemq.remoting.json.WireEnum;
import java.util.Objects;

/**
 * One connected producer of a group.
 *
 * <p>Source: wire spec, requests-admin, "GET_ALL_PRODUCER_INFO".
 */
public record ConnectedProducer(
        String clientId,
        String remoteAddress, // /ip:port
        String language,
        int version,
        long lastUpdateTimestamp)
        implements JsonBody {

    public ConnectedProducer {
        Objects.requireNonNull(clientId, "clientId");
        Objects.requireNonNull(remoteAddress, "remoteAddress");
        Objects.requireNonNull(language, "language");
    }

    public static ConnectedProducer read(JsonObject in) {
        return new ConnectedProducer(
                in.stringOr("clientId", ""),
                in.stringOr("remoteIP", ""),
                WireEnum.LANGUAGE.nameOr(in, "language", ""),
                in.intOr("version", 0),
                in.longOr("lastUpdateTimestamp", 0));
    }

    @Override
    public void write(JsonOut out) {
        out.beginObject()
                .memberUnlessEmpty("clientId", clientId)
                .memberUnlessEmpty("language", language)
                .member("lastUpdateTimestamp", lastUpdateTimestamp)
                .memberUnlessEmpty("remoteIP", remoteAddress)
                .member("version", version)
                .endObject();
    }
}
