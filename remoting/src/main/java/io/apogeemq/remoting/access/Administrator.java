package io.apogeemq.remoting.access;

import io.apogeemq.common.access.Secret;
import io.apogeemq.common.access.User;
import io.apogeemq.common.access.UserType;
import io.apogeemq.remoting.json.JsonBody;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.json.JsonOut;
import java.util.List;

/**
 * A user who is or was a super user, as the servers of a cluster tell each other. The higher version counts.
 *
 * @param version the time of the last change in milliseconds, raised above all versions before it; a small
 *     count if no master has noted a time
 * @param secrets none if the user is deleted
 */
public record Administrator(
        String name, long version, List<Secret> secrets, UserType type, boolean isEnabled)
        implements JsonBody {
    /** The version of a first user that is still as the settings define it. */
    public static final long FROM_SETTINGS = 0;

    /** The version of a user that was stored without one. */
    public static final long UNDATED = 1;

    /** Lower versions are counts, which say nothing about the order of changes in two replica sets. */
    public static final long FIRST_DATED = 1_000_000;

    public static Administrator of(User user, long version) {
        return new Administrator(
                user.name(), version, user.secrets(), user.type(), user.isEnabled());
    }

    public static Administrator deleted(String name, long version) {
        return new Administrator(name, version, List.of(), UserType.NORMAL, false);
    }

    static Administrator read(JsonObject in) {
        return new Administrator(
                User.requireValidName(in.requireString("name")),
                in.requireLong("version"),
                in.arrayOrEmpty("secrets").toList(it -> Secret.of(it.asString())),
                UserType.parse(in.requireString("type")),
                in.booleanOr("enabled", false));
    }

    public boolean isDeleted() {
        return secrets.isEmpty();
    }

    public boolean isDated() {
        return version >= FIRST_DATED;
    }

    public boolean mayAdminister() {
        return isEnabled && type == UserType.SUPER;
    }

    /** Whether both have the same passwords, type and status. */
    public boolean isLike(Administrator other) {
        return secrets.equals(other.secrets) && type == other.type && isEnabled == other.isEnabled;
    }

    /** Reveals the passwords, so it is only for {@link AdministratorReport#seal}. */
    @Override
    public void write(JsonOut out) {
        out.beginObject()
                .member("enabled", isEnabled)
                .member("name", name)
                .strings("secrets", secrets.stream().map(Secret::reveal).toList())
                .member("type", type.toString())
                .member("version", version)
                .endObject();
    }
}
