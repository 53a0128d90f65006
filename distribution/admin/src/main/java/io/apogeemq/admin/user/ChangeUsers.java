package io.apogeemq.admin.user;

import io.apogeemq.admin.Command;
import io.apogeemq.admin.Invocation;
import io.apogeemq.admin.OptionTexts;
import io.apogeemq.admin.Subject;
import io.apogeemq.admin.UsageProblem;
import io.apogeemq.client.admin.Users;
import io.apogeemq.common.access.Secret;
import io.apogeemq.common.access.User;
import io.apogeemq.common.access.UserType;
import io.apogeemq.remoting.protocol.user.UserInfo;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.BiFunction;
import org.apache.commons.cli.Option;
import org.apache.commons.cli.Options;

/** Creates, updates and deletes users. */
public final class ChangeUsers {
    private ChangeUsers() {}

    public static Command create() {
        return new Command(
                Subject.USERS,
                "createUser",
                "create a user",
                forOneUser()
                        .addOptionGroup(PasswordOptions.group(true))
                        .addOption(
                                OptionTexts.value(
                                        "t",
                                        "userType",
                                        "Normal, or Super who may do everything (default: Normal)")),
                List.of("-c DefaultCluster -u billing --passwordFile billing.secret"),
                ChangeUsers::create);
    }

    public static Command update() {
        return new Command(
                Subject.USERS,
                "updateUser",
                "change a user's password, type or status",
                forOneUser()
                        .addOptionGroup(PasswordOptions.group(false))
                        .addOption(OptionTexts.value("t", "userType", "Normal or Super"))
                        .addOption(OptionTexts.value("s", "userStatus", "enable or disable"))
                        .addOption(
                                flag(
                                        "rotate",
                                        "keep the present password valid beside the new one"))
                        .addOption(flag("finishRotation", "end the previous password")),
                List.of(
                        "-c DefaultCluster -u billing -s disable",
                        "-c DefaultCluster -u billing --rotate --passwordFile new.secret",
                        "-c DefaultCluster -u billing --finishRotation"),
                ChangeUsers::update);
    }

    public static Command delete() {
        return new Command(
                Subject.USERS,
                "deleteUser",
                "delete a user with its rules",
                forOneUser(),
                List.of("-c DefaultCluster -u billing"),
                ChangeUsers::delete);
    }

    private static Options forOneUser() {
        return UserOptions.onBrokers()
                .addOption(
                        OptionTexts.required("u", "username", "name of the user, its access key"));
    }

    private static Option flag(String name, String meaning) {
        return Option.builder().longOpt(name).desc(meaning).get();
    }

    private static void create(Invocation call) {
        String name = nameIn(call);
        Secret password = PasswordOptions.read(call).orElseThrow();
        UserType type =
                UserOptions.optional(call, "userType", UserType::parse).orElse(UserType.NORMAL);
        UserOptions.changeEach(
                call,
                "create user",
                name,
                address -> call.admin().users().create(address, name, password, type));
    }

    private static void update(Invocation call) {
        String name = nameIn(call);
        BiFunction<Users, String, String> change = changeOf(call, name);
        UserOptions.changeEach(
                call, "update user", name, address -> change.apply(call.admin().users(), address));
    }

    private static BiFunction<Users, String, String> changeOf(Invocation call, String name) {
        Optional<Secret> password = PasswordOptions.read(call);
        String type =
                UserOptions.optional(call, "userType", UserType::parse)
                        .map(UserType::toString)
                        .orElse("");
        String status = UserOptions.optional(call, "userStatus", ChangeUsers::status).orElse("");
        boolean changesMore = !type.isEmpty() || !status.isEmpty();
        if (call.arguments().has("finishRotation")) {
            if (password.isPresent() || changesMore || call.arguments().has("rotate")) {
                throw new UsageProblem("--finishRotation can't be combined with another change");
            }
            return (users, address) -> users.finishRotation(address, name);
        }
        if (call.arguments().has("rotate")) {
            if (password.isEmpty() || changesMore) {
                throw new UsageProblem("--rotate needs the new password, and no other change");
            }
            return (users, address) -> users.rotate(address, name, password.get());
        }
        if (password.isEmpty() && !changesMore) {
            throw new UsageProblem(
                    "nothing to change: give a password, --userType or --userStatus");
        }
        UserInfo change = UserInfo.of(name, password.map(Secret::reveal).orElse(""), type, status);
        return (users, address) -> users.update(address, change);
    }

    private static String status(String text) {
        String status = text.toLowerCase(Locale.ROOT);
        if (!status.equals(UserInfo.ENABLED) && !status.equals(UserInfo.DISABLED)) {
            throw new UsageProblem("--userStatus '" + text + "' must be enable or disable");
        }
        return status;
    }

    private static void delete(Invocation call) {
        String name = nameIn(call);
        UserOptions.changeEach(
                call, "delete user", name, address -> call.admin().users().delete(address, name));
    }

    private static String nameIn(Invocation call) {
        return UserOptions.required(call, "username", User::requireValidName);
    }
}
