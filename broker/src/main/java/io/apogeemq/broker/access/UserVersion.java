package io.apogeemq.broker.access;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.json.BoundBody;
import io.apogeemq.remoting.json.JsonOut;

/**
 * When a user was changed last, in milliseconds, raised above all versions that were known then. It is 0 for a change that an older release has made.
 * Rules have a version of their own, so that a new rule on a stale set brings no old password back.
 *
 * @param account of its creation, deletion, passwords, type and status
 */
record UserVersion(
        @Wire.Name("username") String name,
        @Wire.Name("accountVersion") @Wire.Default long account,
        @Wire.Name("rulesVersion") @Wire.Default long rules)
        implements BoundBody {
    static UserVersion none(String name) {
        return new UserVersion(name, 0, 0);
    }

    long highest() {
        return Math.max(account, rules);
    }

    boolean hasNewsFor(UserVersion other) {
        return account > other.account || rules > other.rules;
    }

    JsonOut writeNumbers(JsonOut out) {
        return out.member("accountVersion", account).member("rulesVersion", rules);
    }
}
