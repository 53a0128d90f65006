package io.apogeemq.admin.operations.metadata;

import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.broker.access.UserSources;
import io.apogeemq.client.admin.Users;
import io.apogeemq.common.access.AccessRules;
import io.apogeemq.common.access.Action;
import io.apogeemq.common.access.Decision;
import io.apogeemq.common.access.Resource;
import io.apogeemq.common.access.ResourceType;
import io.apogeemq.common.access.Rule;
import io.apogeemq.common.access.User;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.json.BoundBody;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.protocol.user.AclInfo;
import io.apogeemq.remoting.protocol.user.UserInfo;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * The users of Apache's brokers with their passwords and rules: those that 5.x keeps in RocksDB, or the accounts of 4.x.
 * They outlast those brokers in a file. Immutable.
 */
public record UsersFile(List<UserInfo> users, List<AclInfo> acls) implements BoundBody {
    public static final String USERS = "users";

    /** The name of the file. In the administrator's folder, it has the users that the nodes are still to get. */
    public static final String NAME = "users.json";

    /** From RocketMQ 4's {@code plain_acl.yml}, and the folder {@code acl} beside it. No address stands in for a password afterwards. */
    public static UsersFile ofAccounts(Path file, String cluster, Consumer<String> warnings) {
        if (!Files.isRegularFile(file)) {
            throw new CommandFailed(
                    "'"
                            + file
                            + "' is no file; copy conf/plain_acl.yml and the folder conf/acl from an old broker");
        }
        Resource replies = Resource.of(ResourceType.TOPIC, TopicName.replyTopic(cluster));
        AccessRules accounts = UserSources.accountsOf(file);
        String white =
                "warning: the white list admits %s without a password from %s. That does not carry over, so give the clients there their credentials.";
        if (!accounts.whiteAddresses().isEmpty()) {
            warnings.accept(white.formatted("anybody", accounts.whiteAddresses()));
        }
        List<UserInfo> users = new ArrayList<>();
        List<AclInfo> acls = new ArrayList<>();
        for (User user : accounts.users()) {
            if (!user.whiteAddresses().isEmpty()) {
                warnings.accept(
                        white.formatted("user '" + user.name() + "'", user.whiteAddresses()));
            }
            users.add(
                    UserInfo.of(
                            user.name(),
                            user.secrets().get(0).reveal(),
                            user.type().toString(),
                            UserInfo.ENABLED));
            if (!user.isSuper()) {
                // RocketMQ 4 takes a reply from every account, whatever its entries say.
                List<Rule> rules = new ArrayList<>(withoutIdleDenials(user.rules()));
                rules.removeIf(it -> it.resource().equals(replies));
                rules.add(Rule.allow(replies, Action.PUB));
                acls.add(AclInfo.of(user.name(), rules));
            }
        }
        return new UsersFile(users, acls);
    }

    /** A user's rules are limited in number, and an entry needs to deny only what the account's default allows. */
    private static List<Rule> withoutIdleDenials(List<Rule> rules) {
        List<Rule> defaults = rules.stream().filter(it -> it.resource().isPrefix()).toList();
        return rules.stream()
                .filter(
                        rule ->
                                rule.decision() == Decision.ALLOW
                                        || defaults.stream()
                                                .anyMatch(
                                                        it ->
                                                                it.resource()
                                                                                .type()
                                                                                .equals(
                                                                                        rule.resource()
                                                                                                .type())
                                                                        && !Collections.disjoint(
                                                                                it.actions(),
                                                                                rule.actions())))
                .toList();
    }

    /** For brokers that check passwords, but no rules. */
    public UsersFile allowedEverything() {
        return withRules(any -> List.of(Rule.allow(Resource.ANY, Action.values())));
    }

    /** With this cluster in place of the old ones, where a rule names one of them or its topic of replies. */
    public UsersFile movedTo(String cluster, Collection<String> oldClusters) {
        Resource replies = Resource.of(ResourceType.TOPIC, TopicName.replyTopic(cluster));
        Map<Resource, Resource> renamed = new HashMap<>();
        for (String old : oldClusters) {
            renamed.put(
                    Resource.of(ResourceType.CLUSTER, old),
                    Resource.of(ResourceType.CLUSTER, cluster));
            renamed.put(Resource.of(ResourceType.TOPIC, TopicName.replyTopic(old)), replies);
        }
        return withRules(
                old -> {
                    Set<Rule> rules = new LinkedHashSet<>();
                    old.forEach(
                            it ->
                                    rules.add(
                                            new Rule(
                                                    it.policy(),
                                                    renamed.getOrDefault(
                                                            it.resource(), it.resource()),
                                                    it.actions(),
                                                    it.sources(),
                                                    it.decision())));

                    return List.copyOf(rules);
                });
    }

    private UsersFile withRules(UnaryOperator<List<Rule>> change) {
        Map<String, List<Rule>> rules = new HashMap<>();
        acls.forEach(
                it ->
                        rules.computeIfAbsent(it.username(), any -> new ArrayList<>())
                                .addAll(it.rules()));
        return new UsersFile(
                users,
                users.stream()
                        .filter(it -> !it.isSuper())
                        .map(
                                it ->
                                        AclInfo.of(
                                                it.username(),
                                                change.apply(
                                                        rules.getOrDefault(
                                                                it.username(), List.of()))))
                        .filter(it -> !it.policies().isEmpty())
                        .toList());
    }

    public List<String> names() {
        return users.stream().map(UserInfo::username).toList();
    }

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
