package io.apogeemq.admin.cluster;

import io.apogeemq.client.admin.Users;
import io.apogeemq.common.access.Rule;
import io.apogeemq.common.access.UserType;
import io.apogeemq.remoting.protocol.user.AclInfo;
import io.apogeemq.remoting.protocol.user.UserInfo;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/** Who can sign in at one broker, and with which rights. No broker tells passwords, so they are not part of this. Immutable. */
public final class BrokerUsers {
    private record Rights(boolean isSuper, Set<Rule> rules) {}

    private final Map<String, Rights> byName;

    private BrokerUsers(Map<String, Rights> byName) {
        this.byName = byName;
    }

    /** Only a super user may ask. */
    public static BrokerUsers ask(Users users, String address) {
        Function<String, List<Rule>> rulesOf = rulesAt(users, address);
        Map<String, Rights> byName = new HashMap<>();
        for (UserInfo user : users.list(address, "")) {
            if (!user.isLocked() && !user.userStatus().equalsIgnoreCase(UserInfo.DISABLED)) {
                boolean isSuper = user.userType().equalsIgnoreCase(UserType.SUPER.toString());
                Set<Rule> own = isSuper ? Set.of() : Set.copyOf(rulesOf.apply(user.username()));
                byName.put(user.username(), new Rights(isSuper, own));
            }
        }
        return new BrokerUsers(byName);
    }

    /** Fetches the rules of all users in one request. */
    public static Function<String, List<Rule>> rulesAt(Users users, String address) {
        Map<String, AclInfo> acls = new HashMap<>();
        users.acls(address, "", "").forEach(it -> acls.put(it.username(), it));
        return name -> acls.containsKey(name) ? acls.get(name).rules() : List.of();
    }

    public int count() {
        return byName.size();
    }

    /** The sorted names of those whom only one of the two brokers lets in, or who have other rights there. */
    public List<String> unlike(BrokerUsers other) {
        return Stream.concat(notAlikeIn(other).stream(), other.notAlikeIn(this).stream())
                .distinct()
                .sorted()
                .toList();
    }

    /** The sorted names of those whom both let in. */
    public List<String> sharedWith(BrokerUsers other) {
        return byName.keySet().stream().filter(other.byName::containsKey).sorted().toList();
    }

    /** The same without the users that only the other has. */
    public List<String> notAlikeIn(BrokerUsers other) {
        return byName.keySet().stream()
                .filter(name -> !byName.get(name).equals(other.byName.get(name)))
                .sorted()
                .toList();
    }
}
