package io.apogeemq.admin.cli.user;

import io.apogeemq.admin.cli.Command;
import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cli.OptionTexts;
import io.apogeemq.admin.cli.Subject;
import io.apogeemq.admin.operations.IfMissing;
import io.apogeemq.admin.operations.UsageProblem;
import io.apogeemq.admin.operations.user.OldPasswordUse;
import io.apogeemq.admin.operations.user.UserEdit;
import io.apogeemq.common.access.Secret;
import io.apogeemq.common.access.User;
import io.apogeemq.common.access.UserType;
import io.apogeemq.remoting.protocol.user.UserInfo;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Creates, updates and deletes users. */
public final class ChangeUsers {
    private ChangeUsers() {}

    public static Command create() {
        return forOneUser("createUser")
                .purpose("create a user")
                .with(PasswordOptions.group(true))
                .value("t", "userType", "Normal, or Super who may do everything (default: Normal)")
                .examples("-c DefaultCluster -u billing --passwordFile billing.secret")
                .runs(ChangeUsers::create);
    }

    public static Command update() {
        return forOneUser("updateUser")
                .purpose("change a user's password, type or status")
                .with(PasswordOptions.group(false))
                .value("t", "userType", "Normal or Super")
                .value("s", "userStatus", "enable or disable")
                .flag(null, "rotate", "keep the present password valid beside the new one")
                .flag(null, "finishRotation", "end the previous password at once")
                .flag(null, "finishWhenUnused", "end it only if no client uses it any more")
                .value("wait", "seconds to wait for that (default: 0)")
                .value("quiet", "seconds for which no client may have used it (default: 60)")
                .examples(
                        "-c DefaultCluster -u billing -s disable",
                        "-c DefaultCluster -u billing --rotate --passwordFile new.secret",
                        "-c DefaultCluster -u billing --finishWhenUnused --wait 600")
                .runs(ChangeUsers::update);
    }

    public static Command delete() {
        return forOneUser("deleteUser")
                .destructive()
                .purpose("delete a user with its rules")
                .examples("-c DefaultCluster -u billing")
                .runs(ChangeUsers::delete);
    }

    private static Command.Builder forOneUser(String name) {
        return Command.named(name, Subject.USERS)
                .with(OptionTexts.brokerOrCluster())
                .required("u", "username", "name of the user, its access key");
    }

    private static void create(Invocation call) {
        String name = nameIn(call);
        Secret password = PasswordOptions.read(call).orElseThrow();
        UserType type =
                UserOptions.optional(call, "userType", UserType::parse).orElse(UserType.NORMAL);
        UserOptions.changeEach(
                call,
                IfMissing.REFUSE,
                "create user",
                name,
                address -> call.admin().users().create(address, name, password, type),
                new ChangeFollowUp(call, name, Optional.of(password))::run);
    }

    private static void update(Invocation call) {
        String name = nameIn(call);
        UserEdit change = changeOf(call, name);
        var rotations = new Rotations(call, name);
        boolean isCareful = call.arguments().has("finishWhenUnused");
        if (isCareful) {
            rotations.awaitUnused();
        }
        // Afterwards the brokers have forgotten them.
        List<String> lockedOut =
                change.rotation() == UserEdit.Rotation.FINISH && !isCareful
                        ? rotations.tryAsk().map(OldPasswordUse::clients).orElse(List.of())
                        : List.of();
        var followUp = new ChangeFollowUp(call, change);
        UserOptions.changeEach(
                call,
                change.mayRevoke() ? IfMissing.GO_ON : IfMissing.REFUSE,
                "update user",
                name,
                address -> change.apply(call.admin().users(), address),
                master -> {
                    lockedOut.forEach(
                            it -> call.warn("locked out, because it used the old password: " + it));
                    if (change.rotation() == UserEdit.Rotation.START) {
                        rotations.beginWatch();
                    }
                    followUp.run(master);
                });
    }

    private static UserEdit changeOf(Invocation call, String name) {
        boolean starts = call.arguments().has("rotate");
        boolean isCareful = call.arguments().has("finishWhenUnused");
        boolean finishes = call.arguments().has("finishRotation") || isCareful;
        if (!isCareful && (call.arguments().has("wait") || call.arguments().has("quiet"))) {
            throw new UsageProblem("--wait and --quiet need --finishWhenUnused");
        }
        var edit =
                new UserEdit(
                        name,
                        PasswordOptions.read(call),
                        UserOptions.optional(call, "userType", UserType::parse),
                        UserOptions.optional(call, "userStatus", ChangeUsers::status)
                                .map(UserInfo.ENABLED::equals),
                        finishes
                                ? UserEdit.Rotation.FINISH
                                : starts ? UserEdit.Rotation.START : UserEdit.Rotation.NONE);
        if (!edit.isConsistent() || (starts && finishes)) {
            throw new UsageProblem(
                    finishes
                            ? (isCareful ? "--finishWhenUnused" : "--finishRotation")
                                    + " can't be combined with another change"
                            : "--rotate needs the new password, and no other change");
        }
        if (edit.isEmpty()) {
            throw new UsageProblem(
                    "nothing to change: give a password, --userType or --userStatus");
        }
        return edit;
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
                call,
                IfMissing.GO_ON,
                "delete user",
                name,
                address -> call.admin().users().delete(address, name),
                new ChangeFollowUp(call, name, Optional.empty())::run);
    }

    private static String nameIn(Invocation call) {
        return UserOptions.required(call, "username", User::requireValidName);
    }
}
