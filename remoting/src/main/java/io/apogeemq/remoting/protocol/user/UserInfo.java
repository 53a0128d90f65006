package io.apogeemq.remoting.protocol.user;

import io.apogeemq.common.access.UserType;
import io.apogeemq.remoting.json.JsonBody;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.json.JsonOut;
import io.apogeemq.remoting.json.WireJson;

/**
 * A user, in requests and replies. An update changes only what is not empty. The last three members are ours, and only
 * in replies.
 *
 * @param password our replies have none, not even a mask: RocketMQ's {@code copyUser} would make that the password
 * @param userType Super or Normal
 * @param userStatus enable or disable
 * @param isRotating the previous password is valid too
 * @param isLocked the broker lacks the key that the password is encrypted with
 * @param source the file or setting that defines the user; empty: the broker's table
 */
public record UserInfo(
        String username,
        String password,
        String userType,
        String userStatus,
        boolean isRotating,
        boolean isLocked,
        String source)
        implements JsonBody {
    public static final String ENABLED = "enable";
    public static final String DISABLED = "disable";

    /** For a request. */
    public static UserInfo of(
            String username, String password, String userType, String userStatus) {
        return new UserInfo(username, password, userType, userStatus, false, false, "");
    }

    public static UserInfo fromJson(byte[] body) {
        return read(WireJson.object(body));
    }

    public static UserInfo read(JsonObject in) {
        return new UserInfo(
                in.stringOr("username", ""),
                in.stringOr("password", ""),
                in.stringOr("userType", ""),
                in.stringOr("userStatus", ""),
                in.booleanOr("rotating", false),
                in.booleanOr("locked", false),
                in.stringOr("source", ""));
    }

    public boolean isSuper() {
        return userType.equalsIgnoreCase(UserType.SUPER.toString());
    }

    public boolean isEnabled() {
        return !userStatus.equalsIgnoreCase(DISABLED);
    }

    public UserInfo withoutPassword() {
        return new UserInfo(username, "", userType, userStatus, isRotating, isLocked, source);
    }

    @Override
    public void write(JsonOut out) {
        out.beginObject();
        if (isLocked) {
            out.member("locked", true);
        }
        out.memberUnlessEmpty("password", password);
        if (isRotating) {
            out.member("rotating", true);
        }
        out.memberUnlessEmpty("source", source)
                .memberUnlessEmpty("userStatus", userStatus)
                .memberUnlessEmpty("userType", userType)
                .member("username", username)
                .endObject();
    }

    /** Without the password. */
    @Override
    public String toString() {
        return WireJson.text(withoutPassword());
    }
}
