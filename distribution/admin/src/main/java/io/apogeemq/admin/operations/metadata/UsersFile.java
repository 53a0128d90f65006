package io.apogeemq.admin.operations.metadata;

import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.client.admin.Users;
import io.apogeemq.common.access.Rule;
import io.apogeemq.remoting.json.BoundBody;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.protocol.user.AclInfo;
import io.apogeemq.remoting.protocol.user.UserInfo;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The users of Apache's 5.x broker with their passwords and rules, which it keeps in RocksDB. They
 * outlast that broker in a file, for the one that takes its store. Immutable.
 */
public record UsersFile(List<UserInfo> users, List<AclInfo> acls) implements BoundBody {
    public static final String USERS = "users";

    public static UsersFile of(Users broker, String address) {
        List<UserInfo> users = new ArrayList<>();
        List<AclInfo> acls = new ArrayList<>();
        for (UserInfo listed : broker.list(address, "")) {
            String name = listed.username();
            UserInfo user = broker.findWithPassword(address, name).orElse(listed);
            if (user.password().isEmpty()) {
                throw new CommandFailed(
                        "broker "
                                + address
                                + " does not tell the password of '"
                                + name
                                + "'. Only Apache's does, to a super user; between ours use copyUser");
            }
            users.add(user);
            List<Rule> rules = broker.rules(address, name);
            if (!rules.isEmpty()) {
                acls.add(AclInfo.of(name, rules));
            }
        }
        return new UsersFile(users, acls);
    }

    public static UsersFile read(JsonObject in) {
        var file = in.as(UsersFile.class);
        file.acls.forEach(AclInfo::rules); // a mistake shows before anything is changed
        return file;
    }

    public void put(
            Users brokers, String address, Consumer<String> warnings, Predicate<String> isMeant) {
        Map<String, List<AclInfo>> byUser =
                acls.stream().collect(Collectors.groupingBy(AclInfo::username));
        for (UserInfo user : users.stream().filter(it -> isMeant.test(it.username())).toList()) {
            String warning = brokers.putImported(address, user);
            if (!warning.isEmpty()) {
                warnings.accept(address + ": " + warning);
            }
            byUser.getOrDefault(user.username(), List.of())
                    .forEach(it -> brokers.putRules(address, user.username(), it.rules()));
        }
    }
}
