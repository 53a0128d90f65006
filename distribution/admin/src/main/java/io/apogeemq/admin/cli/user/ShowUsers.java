package io.apogeemq.admin.cli.user;

import io.apogeemq.admin.cli.Command;
import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cli.OptionTexts;
import io.apogeemq.admin.cli.Subject;
import io.apogeemq.admin.cli.Targets;
import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.admin.operations.IfMissing;
import io.apogeemq.admin.output.TextTable;
import io.apogeemq.client.admin.Users;
import io.apogeemq.common.access.Secret;
import io.apogeemq.remoting.json.JsonBody;
import io.apogeemq.remoting.protocol.user.AclInfo;
import io.apogeemq.remoting.protocol.user.UserInfo;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/** Shows users and their rules. Brokers that agree share a table; a difference between them is reported. */
public final class ShowUsers {
    private ShowUsers() {}

    public static Command getUser() {
        return named("getUser")
                .purpose("show a user")
                .value("u", "username", "name of the user (default: all)")
                .examples("-c DefaultCluster -u billing")
                .runs(ShowUsers::getUser);
    }

    public static Command listUser() {
        return named("listUser")
                .purpose("list the users")
                .value("f", "filter", "only names that contain this")
                .examples("-c DefaultCluster")
                .runs(ShowUsers::listUser);
    }

    public static Command getAcl() {
        return named("getAcl")
                .purpose("show the rules of a user")
                .value("s", "subject", "the user, like User:billing (default: all)")
                .examples("-c DefaultCluster -s User:billing")
                .runs(ShowUsers::getAcl);
    }

    public static Command listAcl() {
        return named("listAcl")
                .purpose("list the rules of all users")
                .value("s", "subject", "only subjects that contain this")
                .value("r", "resource", "only resources that contain this")
                .examples("-c DefaultCluster -r Topic:orders")
                .runs(ShowUsers::listAcl);
    }

    private static Command.Builder named(String name) {
        return Command.named(name, Subject.USERS).readsOnly().with(OptionTexts.brokerOrCluster());
    }

    private static void getUser(Invocation call) {
        if (!call.arguments().has("username")) {
            listUser(call);
            return;
        }
        String name = call.arguments().require("username");
        List<UserInfo> found = new ArrayList<>();
        Function<String, List<UserInfo>> fetch =
                address -> {
                    List<UserInfo> user =
                            call.admin().users().find(address, name).stream().toList();
                    found.addAll(user);
                    return user;
                };
        if (!show(call, "user", fetch, ShowUsers::userTable)) {
            throw new CommandFailed("there is no user '" + name + "'");
        }
        if (found.stream().anyMatch(UserInfo::isRotating)) {
            new Rotations(call, name)
                    .tryAsk()
                    .ifPresent(
                            it ->
                                    call.warn(
                                            it.isUnused()
                                                    ? "no client has used the old password in the last minute"
                                                    : it.obstacle()));
        }
    }

    private static void listUser(Invocation call) {
        String filter = call.arguments().text("filter").orElse("");
        show(
                call,
                "user",
                address -> call.admin().users().list(address, filter),
                ShowUsers::userTable);
    }

    private static void getAcl(Invocation call) {
        Optional<String> name = UserOptions.optional(call, "subject", AclInfo::usernameOf);
        if (name.isEmpty()) {
            listAcl(call);
            return;
        }
        Users users = call.admin().users();
        show(
                call,
                "acl",
                address -> {
                    AclInfo acl = AclInfo.of(name.get(), users.rules(address, name.get()));
                    return acl.policies().isEmpty() ? List.<AclInfo>of() : List.of(acl);
                },
                ShowUsers::aclTable);
    }

    private static void listAcl(Invocation call) {
        String subject = call.arguments().text("subject").orElse("");
        String resource = call.arguments().text("resource").orElse("");
        show(
                call,
                "acl",
                address -> call.admin().users().acls(address, subject, resource),
                ShowUsers::aclTable);
    }

    /** Returns whether any broker has something to show. */
    private static <T extends JsonBody> boolean show(
            Invocation call,
            String what,
            Function<String, List<T>> fetch,
            Function<List<T>, TextTable> table) {
        Targets targets = Targets.of(call, IfMissing.SHOW);
        Map<String, List<T>> byBroker = new LinkedHashMap<>();
        targets.each(address -> byBroker.put(address, fetch.apply(address)));
        Map<List<T>, List<String>> agreeing = new LinkedHashMap<>();
        byBroker.forEach(
                (address, rows) ->
                        agreeing.computeIfAbsent(rows, it -> new ArrayList<>()).add(address));
        call.answer(
                json -> {
                    targets.writeDone(json.beginObject()).name(what + "s").beginObject();
                    byBroker.forEach(json::objects);
                    json.endObject().endObject();
                },
                out ->
                        agreeing.forEach(
                                (rows, addresses) -> {
                                    table.apply(rows).print(out);
                                    if (call.arguments().has("clusterName")) {
                                        addresses.forEach(
                                                it ->
                                                        out.println(
                                                                "get "
                                                                        + what
                                                                        + " from "
                                                                        + it
                                                                        + " success."));
                                    }
                                }));
        if (agreeing.keySet().stream().map(ShowUsers::essence).distinct().count() > 1) {
            call.warn(
                    "the brokers differ; 'mqadmin copyUser' and 'mqadmin copyAcl' copy from one to another");
        }
        targets.requireAll();
        return agreeing.keySet().stream().anyMatch(rows -> !rows.isEmpty());
    }

    /** Where a broker has a user from, and the order of rules, change nothing for a client. */
    private static Set<List<?>> essence(List<? extends JsonBody> rows) {
        Set<List<?>> facts = new HashSet<>();
        for (JsonBody row : rows) {
            if (row instanceof UserInfo it) {
                facts.add(
                        List.of(
                                it.username(),
                                it.userType(),
                                it.userStatus(),
                                it.isRotating(),
                                it.isLocked()));
            } else if (row instanceof AclInfo acl) {
                for (AclInfo.Policy policy : acl.policies()) {
                    policy.entries()
                            .forEach(
                                    it ->
                                            facts.add(
                                                    List.of(
                                                            acl.subject(),
                                                            policy.policyType(),
                                                            it)));
                }
            }
        }
        return facts;
    }

    private static TextTable userTable(List<UserInfo> users) {
        TextTable table =
                new TextTable()
                        .column("#UserName", 16)
                        .column("#Password", 22)
                        .column("#UserType", 22)
                        .column("#UserStatus", 22)
                        .column("#Source", 0);
        for (UserInfo user : users) {
            table.row(
                    user.username(),
                    user.isLocked() ? "locked" : user.isRotating() ? "rotating" : Secret.MASK,
                    user.userType(),
                    user.userStatus(),
                    user.source().isEmpty() ? "broker" : user.source());
        }
        return table;
    }

    private static TextTable aclTable(List<AclInfo> acls) {
        TextTable table =
                new TextTable()
                        .column("#Subject", 16)
                        .column("#PolicyType", 10)
                        .column("#Resource", 22)
                        .column("#Actions", 20)
                        .column("#SourceIp", 24)
                        .column("#Decision", 10);
        for (AclInfo acl : acls) {
            for (AclInfo.Policy policy : acl.policies()) {
                for (AclInfo.Entry entry : policy.entries()) {
                    table.row(
                            acl.subject(),
                            policy.policyType(),
                            entry.resource(),
                            entry.actions(),
                            entry.sourceIps(),
                            entry.decision());
                }
            }
        }
        return table;
    }
}
