package io.apogeemq.broker.access;

import io.apogeemq.common.access.User;
import io.apogeemq.remoting.json.JsonBody;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.json.JsonOut;

/**
 * When a user was changed last, in milliseconds, raised above all versions that were known then. It is 0 for a change that an older release has made.
 * Rules have a version of their own, so that a new rule on a stale set brings no old password back.
 *
 * @param account of its creation, deletion, passwords, type and status
 */
record UserVersion(String name, long account, long rules) implements JsonBody {
    static UserVersion none(String name) {
        return new UserVersion(name, 0, 0);
    }

    static UserVersion read(JsonObject in) {
        return new UserVersion(
                User.requireValidName(in.requireString("username")),
                in.longOr("accountVersion", 0),
                in.longOr("rulesVersion", 0));
    }

    long highest() {
        return Math.max(account, rules);
    }

    boolean hasNewsFor(UserVersion other) {
        return account > other.account || rules > other.rules;
    }

    @Override
    public void write(JsonOut out) {
        writeNumbers(out.beginObject().member("username", name)).endObject();
    }

    JsonOut writeNumbers(JsonOut out) {
        return out.member("accountVersion", account).member("rulesVersion", rules);
    }
}
