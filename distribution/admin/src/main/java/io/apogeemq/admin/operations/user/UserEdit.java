package io.apogeemq.admin.operations.user;

import io.apogeemq.client.admin.Users;
import io.apogeemq.common.access.Secret;
import io.apogeemq.common.access.UserType;
import io.apogeemq.remoting.protocol.user.UserInfo;
import java.util.Optional;

/**
 * Changes a user on one broker. What is absent stays as it is.
 *
 * @param rotation anything but {@code NONE} allows no other change
 */
public record UserEdit(
        String name,
        Optional<Secret> password,
        Optional<UserType> type,
        Optional<Boolean> isEnabled,
        Rotation rotation) {
    /** RocketMQ's brokers leave this text in their successful answers. */
    public static final String NO_WARNING = "not set any response code";

    /** What becomes of the previous password. */
    public enum Rotation {
        /** A new password ends it. */
        NONE,
        /** It stays valid beside the new one. */
        START,
        /** It ends now. */
        FINISH
    }

    /** Whether this names no change. */
    public boolean isEmpty() {
        return password.isEmpty() && !changesRights() && rotation == Rotation.NONE;
    }

    /** Whether the rotation goes with the other changes. */
    public boolean isConsistent() {
        return rotation == Rotation.NONE
                || (!changesRights() && password.isPresent() == (rotation == Rotation.START));
    }

    /** Whether this ends a password or takes rights away, which must not wait for a missing replica set. */
    public boolean mayRevoke() {
        return rotation == Rotation.FINISH
                || (password.isPresent() && rotation == Rotation.NONE)
                || type.equals(Optional.of(UserType.NORMAL))
                || isEnabled.equals(Optional.of(false));
    }

    /** Returns the broker's warning, usually empty. */
    public String apply(Users users, String address) {
        return switch (rotation) {
            case START -> users.rotate(address, name, password.orElseThrow());
            case FINISH -> users.finishRotation(address, name);
            case NONE ->
                    users.update(
                            address,
                            UserInfo.of(
                                    name,
                                    password.map(Secret::reveal).orElse(""),
                                    type.map(UserType::toString).orElse(""),
                                    isEnabled
                                            .map(it -> it ? UserInfo.ENABLED : UserInfo.DISABLED)
                                            .orElse("")));
        };
    }

    private boolean changesRights() {
        return type.isPresent() || isEnabled.isPresent();
    }
}
