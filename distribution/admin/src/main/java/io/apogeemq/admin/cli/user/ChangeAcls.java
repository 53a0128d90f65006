package io.apogeemq.admin.cli.user;

import io.apogeemq.admin.cli.Command;
import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cli.OptionTexts;
import io.apogeemq.admin.cli.Subject;
import io.apogeemq.admin.operations.IfMissing;
import io.apogeemq.admin.operations.UsageProblem;
import io.apogeemq.client.admin.Users;
import io.apogeemq.common.access.Action;
import io.apogeemq.common.access.AddressSet;
import io.apogeemq.common.access.Decision;
import io.apogeemq.common.access.PolicyType;
import io.apogeemq.common.access.Resource;
import io.apogeemq.common.access.Rule;
import io.apogeemq.remoting.protocol.user.AclInfo;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Sets and deletes the rules of a user. */
public final class ChangeAcls {
    private static final String RESOURCES = "like Topic:orders,Group:billing-*,Cluster:* or *";

    private ChangeAcls() {}

    public static Command create() {
        return put(
                "create", "add rules to a user; they replace earlier ones for the same resources");
    }

    public static Command update() {
        return put("update", "replace a user's rules for some resources; the same as createAcl");
    }

    private static Command put(String verb, String purpose) {
        return forOneSubject(verb + "Acl")
                .purpose(purpose)
                .required("r", "resources", RESOURCES)
                .required("a", "actions", "some of Pub,Sub,Create,Update,Delete,Get,List; or All")
                .required("d", "decision", "Allow or Deny")
                .value(
                        "i",
                        "sourceIp",
                        "only from these addresses, like 10.0.0.0/8,::1, or any (default: those of the rule that it replaces)")
                .examples(
                        "-c DefaultCluster -s User:billing -r Topic:orders,Group:billing -a Sub -d Allow")
                .runs(call -> put(call, verb));
    }

    public static Command delete() {
        return forOneSubject("deleteAcl")
                .destructive()
                .purpose("delete rules of a user")
                .value("r", "resources", RESOURCES + " (default: all its rules)")
                .examples("-c DefaultCluster -s User:billing -r Topic:orders")
                .runs(ChangeAcls::delete);
    }

    private static Command.Builder forOneSubject(String name) {
        return Command.named(name, Subject.USERS)
                .with(OptionTexts.brokerOrCluster())
                .required("s", "subject", "the user, like User:billing")
                .value(
                        "policyType",
                        "Custom, or Default for where no custom rule matches (default: Custom)");
    }

    private static void put(Invocation call, String verb) {
        String name = UserOptions.required(call, "subject", AclInfo::usernameOf);
        PolicyType policy = policyIn(call).orElse(PolicyType.CUSTOM);
        Set<Action> actions =
                UserOptions.required(call, "actions", it -> Action.parseAll(UserOptions.split(it)));
        Decision decision = UserOptions.required(call, "decision", Decision::parse);
        AddressSet sources =
                UserOptions.optional(call, "sourceIp", ChangeAcls::addresses)
                        .orElse(AddressSet.NONE);
        List<Rule> rules =
                UserOptions.required(call, "resources", ChangeAcls::resources).stream()
                        .map(resource -> new Rule(policy, resource, actions, sources, decision))
                        .toList();
        UserOptions.changeEach(
                call,
                IfMissing.GO_ON, // even a rule that allows may replace a wider one
                verb + " acl",
                name,
                address ->
                        call.admin()
                                .users()
                                .putRules(
                                        address,
                                        name,
                                        call.arguments().has("sourceIp")
                                                ? rules
                                                : withPresentSources(call, address, name, rules)));
    }

    /** Otherwise a change of the actions would open a rule to every address. */
    private static List<Rule> withPresentSources(
            Invocation call, String address, String name, List<Rule> rules) {
        List<Rule> present = call.admin().users().rules(address, name);
        List<Rule> wanted = new ArrayList<>();
        for (Rule rule : rules) {
            AddressSet sources =
                    present.stream()
                            .filter(
                                    it ->
                                            it.policy() == rule.policy()
                                                    && it.resource().equals(rule.resource())
                                                    && it.decision() == rule.decision())
                            .map(Rule::sources)
                            .findFirst()
                            .orElse(AddressSet.NONE);
            if (!sources.isEmpty()) {
                call.warn(
                        address
                                + ": the rule for "
                                + rule.resource()
                                + " keeps its addresses; '-i any' removes them");
            }
            wanted.add(
                    new Rule(
                            rule.policy(),
                            rule.resource(),
                            rule.actions(),
                            sources,
                            rule.decision()));
        }
        return wanted;
    }

    private static void delete(Invocation call) {
        String name = UserOptions.required(call, "subject", AclInfo::usernameOf);
        Optional<List<Resource>> resources =
                UserOptions.optional(call, "resources", ChangeAcls::resources);
        if (resources.isEmpty() && policyIn(call).isPresent()) {
            throw new UsageProblem("--policyType needs --resources");
        }
        PolicyType policy = policyIn(call).orElse(PolicyType.CUSTOM);
        Users users = call.admin().users();
        UserOptions.changeEach(
                call,
                IfMissing.GO_ON,
                "delete acl",
                name,
                address ->
                        resources.isEmpty()
                                ? users.deleteRules(address, name)
                                : resources.get().stream()
                                        .map(
                                                resource ->
                                                        users.deleteRules(
                                                                address, name, policy, resource))
                                        .filter(warning -> !warning.isEmpty())
                                        .distinct()
                                        .collect(Collectors.joining("; ")));
    }

    private static Optional<PolicyType> policyIn(Invocation call) {
        return UserOptions.optional(call, "policyType", PolicyType::parse);
    }

    private static AddressSet addresses(String list) {
        if (list.equals("any")) {
            return AddressSet.NONE;
        }
        AddressSet addresses = AddressSet.parse(list);
        if (addresses.isEmpty()) {
            throw new UsageProblem("--sourceIp names no address; write 'any' for all addresses");
        }
        return addresses;
    }

    private static List<Resource> resources(String list) {
        return UserOptions.split(list).stream().map(Resource::parse).distinct().toList();
    }
}
