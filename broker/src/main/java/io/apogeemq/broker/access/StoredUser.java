package io.apogeemq.broker.access;

import io.apogeemq.common.access.AddressSet;
import io.apogeemq.common.access.Rule;
import io.apogeemq.common.access.Secret;
import io.apogeemq.common.access.User;
import io.apogeemq.common.access.UserType;
import io.apogeemq.remoting.access.KeyRing;
import io.apogeemq.remoting.json.JsonBody;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.json.JsonOut;
import io.apogeemq.remoting.protocol.user.AclInfo;
import java.util.List;

/**
 * A user as the log, the table's file, a backup and an export have it.
 *
 * @param sealed its passwords, see {@link KeyRing}
 */
record StoredUser(
        String name, List<String> sealed, UserType type, boolean isEnabled, List<Rule> rules)
        implements JsonBody {

    static StoredUser read(JsonObject in) {
        return new StoredUser(
                User.requireValidName(in.requireString("username")),
                in.arrayOrEmpty("sealed").toStrings(),
                UserType.parse(in.requireString("userType")),
                in.booleanOr("enabled", false),
                in.objectOrEmpty("acl").as(AclInfo.class).rules());
    }

    StoredUser withSealed(List<String> other) {
        return new StoredUser(name, other, type, isEnabled, rules);
    }

    StoredUser withRules(List<Rule> other) {
        return new StoredUser(name, sealed, type, isEnabled, other);
    }

    User toUser(List<Secret> secrets) {
        return new User(name, secrets, type, isEnabled, rules, AddressSet.NONE);
    }

    @Override
    public void write(JsonOut out) {
        writeMembers(out.beginObject()).endObject();
    }

    JsonOut writeMembers(JsonOut out) {
        return out.member("acl", AclInfo.of(name, rules))
                .member("enabled", isEnabled)
                .strings("sealed", sealed)
                .member("userType", type.toString())
                .member("username", name);
    }
}
