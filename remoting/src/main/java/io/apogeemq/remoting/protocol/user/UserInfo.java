package io.apogeemq.remoting.protocol.user;

import io.apogeemq.common.access.UserType;
import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.json.BoundBody;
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
        @Wire.Default String username,
        @Wire.Sparse String password,
        @Wire.Sparse String userType,
        @Wire.Sparse String userStatus,
        @Wire.Name("rotating") @Wire.Sparse boolean isRotating,
        @Wire.Name("locked") @Wire.Sparse boolean isLocked,
        @Wire.Sparse String source)
        implements BoundBody {
    public static final String ENABLED = "enable";
    public static final String DISABLED = "disable";

    /** Our whole answer to a lookup whose body has a valid password of the user. */
    public static final String PASSWORD_MATCHES = "the password matches";

    /** For a request. */
    public static UserInfo of(
            String username, String password, String userType, String userStatus) {
        return new UserInfo(username, password, userType, userStatus, false, false, "");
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

    /** Without the password. */
    @Override
    public String toString() {
        return WireJson.text(withoutPassword());
    }
}
