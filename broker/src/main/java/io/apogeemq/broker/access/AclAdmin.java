package io.apogeemq.broker.access;

import static io.apogeemq.remoting.code.RequestRefused.invalid;

import io.apogeemq.broker.access.UserChanges.Change;
import io.apogeemq.common.access.PolicyType;
import io.apogeemq.common.access.Resource;
import io.apogeemq.common.access.Rule;
import io.apogeemq.common.access.User;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.json.JsonBody;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.user.AclInfo;
import io.apogeemq.remoting.protocol.user.AclRequestHeader;
import io.apogeemq.remoting.protocol.user.ListAclsRequestHeader;
import io.apogeemq.remoting.server.Reply;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;

/** Serves the requests about the rules of users. Threads: admin. */
final class AclAdmin {
    static final int MAX_RULES = 1000;

    private static final int MAX_BODY_BYTES = 1 << 20;

    private final UserDirectory directory;
    private final UserChanges changes;

    AclAdmin(UserDirectory directory, UserChanges changes) {
        this.directory = directory;
        this.changes = changes;
    }

    /** Creates and updates. As in RocketMQ, a rule replaces the earlier ones for its resource. */
    void put(RemotingCommand request, Reply reply) {
        String name = nameIn(request, reply);
        if (request.body().readableBytes() > MAX_BODY_BYTES) {
            throw invalid("an ACL has at most " + (MAX_BODY_BYTES >> 20) + " MiB");
        }
        AclInfo acl = WireJson.read(request.bodyBytes(), AclInfo.class);
        if (!acl.subject().isEmpty() && !acl.username().equals(name)) {
            throw invalid("the header names user '" + name + "', and the body another one");
        }
        List<Rule> added = acl.rules();
        if (added.isEmpty() || added.size() > MAX_RULES) {
            throw invalid("an ACL needs 1 to " + MAX_RULES + " rules");
        }
        added.forEach(rule -> reply.rights().note("rules", rule.toString()));
        changes.make(
                reply,
                view -> {
                    StoredUser user = changes.existing(view, name);
                    List<Rule> rules = new ArrayList<>(user.rules());
                    List<Rule> replaced =
                            rules.stream().filter(old -> isReplaced(old, added)).toList();
                    rules.removeAll(replaced);
                    rules.addAll(added);
                    if (rules.size() > Math.max(MAX_RULES, user.rules().size())) {
                        throw invalid(
                                "a user has at most "
                                        + MAX_RULES
                                        + " rules: cover many resources with a prefix like Topic:orders-*");
                    }
                    return new Change(
                            List.of(UserTable.entry(user.withRules(rules))),
                            warning(replaced, added));
                });
    }

    private static boolean isReplaced(Rule old, List<Rule> added) {
        return added.stream()
                .anyMatch(
                        rule ->
                                rule.policy() == old.policy()
                                        && rule.resource().equals(old.resource()));
    }

    private static String warning(List<Rule> replaced, List<Rule> added) {
        List<Rule> gone = replaced.stream().filter(rule -> !added.contains(rule)).toList();
        return gone.isEmpty()
                ? ""
                : "this replaced the rule '"
                        + gone.get(0)
                        + (gone.size() > 1 ? "' and " + (gone.size() - 1) + " more" : "'");
    }

    void delete(RemotingCommand request, Reply reply) {
        String name = nameIn(request, reply);
        var header = request.fields().as(AclRequestHeader.class);
        Predicate<Rule> isMeant = meantBy(header);
        changes.make(
                reply,
                view -> {
                    StoredUser user = changes.existing(view, name);
                    List<Rule> deleted = user.rules().stream().filter(isMeant).toList();
                    deleted.forEach(rule -> reply.rights().note("rules", rule.toString()));
                    return deleted.isEmpty()
                            ? Change.none(
                                    "user '"
                                            + name
                                            + "' had no such rule: 'mqadmin getAcl' shows its rules")
                            : Change.to(
                                    user.withRules(
                                            user.rules().stream()
                                                    .filter(isMeant.negate())
                                                    .toList()));
                });
    }

    private static Predicate<Rule> meantBy(AclRequestHeader header) {
        PolicyType policy =
                header.policyType().isBlank()
                        ? PolicyType.CUSTOM
                        : PolicyType.parse(header.policyType());
        if (header.resource().isBlank()) {
            return rule -> header.policyType().isBlank() || rule.policy() == policy;
        }
        List<Resource> resources =
                Arrays.stream(header.resource().split(",")).map(Resource::parse).toList();
        return rule -> rule.policy() == policy && resources.contains(rule.resource());
    }

    void get(RemotingCommand request, Reply reply) {
        Answers.found(
                reply,
                directory
                        .rules()
                        .user(nameIn(request, reply))
                        .filter(user -> !user.rules().isEmpty())
                        .map(user -> AclInfo.of(user.name(), user.rules()).inFull()));
    }

    void list(RemotingCommand request, Reply reply) {
        var filters = request.fields().as(ListAclsRequestHeader.class);
        List<JsonBody> acls = new ArrayList<>();
        for (User user : directory.rules().users()) {
            List<Rule> rules =
                    user.rules().stream()
                            .filter(
                                    rule ->
                                            rule.resource()
                                                    .toString()
                                                    .contains(filters.resourceFilter()))
                            .toList();
            if (!rules.isEmpty()
                    && AclInfo.subjectOf(user.name()).contains(filters.subjectFilter())) {
                acls.add(AclInfo.of(user.name(), rules).inFull());
            }
        }
        Answers.list(reply, acls);
    }

    private static String nameIn(RemotingCommand request, Reply reply) {
        String name =
                User.requireValidName(
                        AclInfo.usernameOf(request.fields().as(AclRequestHeader.class).subject()));
        reply.rights().note("username", name);
        return name;
    }
}
