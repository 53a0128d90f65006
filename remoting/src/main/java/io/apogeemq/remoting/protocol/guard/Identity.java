package io.apogeemq.remoting.protocol.guard;

import static java.util.Objects.requireNonNull;

import io.apogeemq.remoting.json.JsonBody;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.json.JsonOut;
import io.apogeemq.remoting.json.WireJson;

/**
 * Body of the reply to WHO_AM_I (30121). A request without a signature is always answered.
 *
 * @param user empty unless the server has verified its signature
 * @param isWhiteAddress whether everything from the asking address passes without a signature
 */
public record Identity(AccessMode mode, String user, boolean isSuperUser, boolean isWhiteAddress)
        implements JsonBody {

    public Identity {
        requireNonNull(mode, "mode");
        requireNonNull(user, "user");
    }

    public static Identity fromJson(byte[] body) {
        JsonObject in = WireJson.object(body);
        return new Identity(
                AccessMode.named(in.requireString("mode")),
                in.stringOr("user", ""),
                in.booleanOr("superUser", false),
                in.booleanOr("whiteAddress", false));
    }

    @Override
    public void write(JsonOut out) {
        out.beginObject()
                .member("mode", mode.name())
                .member("superUser", isSuperUser)
                .member("user", user)
                .member("whiteAddress", isWhiteAddress)
                .endObject();
    }
}
