package io.apogeemq.admin.cli.user;

import io.apogeemq.admin.cli.Command;
import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cli.Subject;
import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.client.admin.Users;
import io.apogeemq.common.access.Rule;
import io.apogeemq.common.error.MqException;
import io.apogeemq.remoting.protocol.user.AclInfo;
import io.apogeemq.remoting.protocol.user.UserInfo;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;

/** Copies users, or their rules, from one broker to another, such as a new one. */
public final class CopyUsers {

    private CopyUsers() {}

    public static Command users() {
        return betweenBrokers("copyUser")
                .purpose("copy users with their passwords to another broker")
                .value("u", "usernames", "like billing,shop (default: all)")
                .runs(CopyUsers::copyUsers);
    }

    public static Command acls() {
        return betweenBrokers("copyAcl")
                .purpose("copy the rules of users to another broker")
                .value("s", "subjects", "like User:billing,User:shop (default: all)")
                .runs(CopyUsers::copyAcls);
    }

    private static Command.Builder betweenBrokers(String name) {
        return Command.named(name, Subject.USERS)
                .changesWhatItNames()
                .required("f", "fromBroker", "the source, host:port")
                .required("t", "toBroker", "the target, a master, host:port")
                .examples("-f 192.0.2.1:10911 -t 192.0.2.2:10911");
    }

    private static void copyUsers(Invocation call) {
        String from = call.arguments().require("fromBroker");
        String to = call.arguments().require("toBroker");
        Users users = call.admin().users();
        List<String> names =
                new ArrayList<>(
                        UserOptions.optional(call, "usernames", UserOptions::split)
                                .orElseGet(
                                        () ->
                                                users.list(from, "").stream()
                                                        .map(UserInfo::username)
                                                        .toList()));
        // The copy may change the password that this command signs with.
        String own = call.credentials().accessKey();
        if (names.remove(own)) {
            names.add(own);
        }
        copyEach(call, "user", names, name -> users.copy(from, to, name));
    }

    private static void copyAcls(Invocation call) {
        String from = call.arguments().require("fromBroker");
        String to = call.arguments().require("toBroker");
        Users users = call.admin().users();
        List<String> subjects =
                UserOptions.optional(call, "subjects", UserOptions::split)
                        .orElseGet(
                                () ->
                                        users.acls(from, "", "").stream()
                                                .map(AclInfo::subject)
                                                .toList());
        copyEach(
                call,
                "acl",
                subjects,
                subject -> {
                    String name = AclInfo.usernameOf(subject);
                    List<Rule> rules = users.rules(from, name);
                    if (rules.isEmpty()) {
                        throw new CommandFailed("broker " + from + " has no rules for " + subject);
                    }
                    return users.putRules(to, name, rules);
                });
    }

    /** One failure does not stop the others. */
    private static void copyEach(
            Invocation call, String what, List<String> names, UnaryOperator<String> copy) {
        String from = call.arguments().require("fromBroker");
        String to = call.arguments().require("toBroker");
        List<String> copied = new ArrayList<>();
        Map<String, String> failed = new LinkedHashMap<>();
        for (String name : names) {
            try {
                UserOptions.warn(call, to, copy.apply(name));
                copied.add(name);
                call.line(
                        "copy "
                                + what
                                + " of "
                                + name
                                + " from "
                                + from
                                + " to "
                                + to
                                + " success.");
            } catch (MqException | CommandFailed e) {
                failed.put(name, e.getMessage());
            }
        }
        call.answerMembers(
                json -> json.strings("copied", copied).texts("failed", failed), out -> {});
        if (!failed.isEmpty()) {
            throw new CommandFailed(
                    "not copied: "
                            + String.join(", ", failed.keySet())
                            + "; "
                            + failed.values().iterator().next());
        }
    }
}
