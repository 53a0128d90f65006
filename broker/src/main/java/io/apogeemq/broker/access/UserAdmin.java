package io.apogeemq.broker.access;

import static io.apogeemq.remoting.code.RequestRefused.invalid;

import io.apogeemq.broker.access.UserChanges.Change;
import io.apogeemq.common.access.Secret;
import io.apogeemq.common.access.User;
import io.apogeemq.common.access.UserType;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.user.ListUsersRequestHeader;
import io.apogeemq.remoting.protocol.user.UserInfo;
import io.apogeemq.remoting.protocol.user.UserRequestHeader;
import io.apogeemq.remoting.server.Reply;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Serves the requests about users. No answer has a password. Threads: admin. */
final class UserAdmin {
    /** More than any broker has keys. */
    private static final int MAX_BOXES = 2 * UserSources.MAX_KEYS;

    private final UserDirectory directory;
    private final UserSources outside;
    private final UserChanges changes;
    private final PasswordRule passwords;

    UserAdmin(
            UserDirectory directory,
            UserSources outside,
            UserChanges changes,
            PasswordRule passwords) {
        this.passwords = passwords;
        this.directory = directory;
        this.outside = outside;
        this.changes = changes;
    }

    void create(RemotingCommand request, Reply reply) {
        String name = nameIn(request, reply);
        UserInfo wanted = bodyOf(request, name, reply);
        if (!hasPassword(wanted)) {
            throw invalid(
                    "user '"
                            + name
                            + "' needs a password; to copy a user between ApogeeMQ's brokers, use ApogeeMQ's 'mqadmin copyUser'");
        }
        var user =
                new StoredUser(
                        name,
                        changes.seal(name, List.of(Secret.of(wanted.password()))),
                        typeOr(wanted, UserType.NORMAL),
                        isEnabledOr(wanted, true),
                        List.of());
        changes.make(
                reply,
                view -> {
                    if (hasOnly(view, name, wanted.password())
                            && isAlike(changes.existing(view, name), user)) {
                        return Change.none(
                                "user '"
                                        + name
                                        + "' existed with this password, and keeps its rules");
                    }
                    if (view.rules().user(name).isPresent()) {
                        throw RequestRefused.illegalOperation(
                                "user '"
                                        + name
                                        + "' exists already: change it with 'mqadmin updateUser'");
                    }
                    return Change.to(user)
                            .warning(passwords.check(request, view, name, wanted.password()));
                });
    }

    /** Whether the table has this user, with this password and no other. */
    private static boolean hasOnly(UserDirectory.View view, String name, String password) {
        return view.table()
                .row(name)
                .filter(row -> row.user().secrets().equals(List.of(Secret.of(password))))
                .isPresent();
    }

    private static boolean isAlike(StoredUser one, StoredUser other) {
        return one.type() == other.type() && one.isEnabled() == other.isEnabled();
    }

    void update(RemotingCommand request, Reply reply) {
        String name = nameIn(request, reply);
        UserInfo wanted = bodyOf(request, name, reply);
        changes.make(
                reply,
                view -> {
                    StoredUser old = changes.existing(view, name);
                    return Change.to(
                                    new StoredUser(
                                            name,
                                            hasPassword(wanted)
                                                            && !hasOnly(
                                                                    view, name, wanted.password())
                                                    ? changes.seal(
                                                            name,
                                                            List.of(Secret.of(wanted.password())))
                                                    : old.sealed(),
                                            typeOr(wanted, old.type()),
                                            isEnabledOr(wanted, old.isEnabled()),
                                            old.rules()))
                            .warning(
                                    hasPassword(wanted)
                                            ? passwords.check(
                                                    request, view, name, wanted.password())
                                            : "");
                });
    }

    void rotate(RemotingCommand request, Reply reply) {
        if (!reply.rights().isSuperUser()) {
            requireOwner(request, reply);
        }
        String name = nameIn(request, reply);
        UserInfo wanted = bodyOf(request, name, reply);
        changes.make(
                reply,
                view -> {
                    StoredUser old = changes.existing(view, name);
                    User user = UserChanges.known(view, name);
                    if (wanted.password().isEmpty() && user.secrets().size() == 1) {
                        return Change.none(
                                "user '"
                                        + name
                                        + "' had only one password; if this broker has missed the rotation, that is the old one");
                    }
                    List<Secret> secrets = rotated(user, wanted.password());
                    return Change.to(old.withSealed(changes.seal(name, secrets)))
                            .warning(passwords.check(request, view, name, secrets.get(0).reveal()));
                });
    }

    /** A rotation may answer a leak, so the old password must neither win the account back nor test guesses of the new one. */
    private static void requireOwner(RemotingCommand request, Reply reply) {
        if (reply.rights().hasOldPassword()) {
            throw new RequestRefused(
                    ResponseCode.NO_PERMISSION,
                    "a rotation is under way: sign with the new password");
        }
        if (request.fields().has(UserRequestHeader.IMPORTED)) {
            reply.rights().requireSuperUser();
        }
    }

    private static List<Secret> rotated(User user, String password) {
        List<Secret> secrets = user.secrets();
        if (secrets.isEmpty()) {
            throw locked(user.name());
        }
        if (password.isEmpty()) {
            return List.of(secrets.get(0));
        }
        Secret next = Secret.of(password);
        if (next.equals(secrets.get(0))) {
            return secrets; // a repeated request
        }
        if (secrets.size() > 1 && !next.equals(secrets.get(1))) {
            throw RequestRefused.illegalOperation(
                    "user '"
                            + user.name()
                            + "' has two passwords already: end the older one with 'mqadmin updateUser --finishRotation'");
        }
        return List.of(next, secrets.get(0));
    }

    void delete(RemotingCommand request, Reply reply) {
        String name = nameIn(request, reply);
        changes.make(
                reply,
                view -> {
                    if (view.rules().user(name).isEmpty()) {
                        return Change.none("there was no user '" + name + "'");
                    }
                    // Another member of the group may have any super user as its initial one.
                    boolean couldReturn =
                            UserChanges.known(view, name).isSuper()
                                    || outside.defines(name)
                                    || view.table().tombstones().contains(name);
                    return new Change(
                            List.of(
                                    couldReturn
                                            ? UserTable.tombstone(name)
                                            : UserTable.removal(name)),
                            "");
                });
    }

    void get(RemotingCommand request, Reply reply) {
        UserDirectory.View view = directory.view();
        Optional<User> user = view.rules().user(nameIn(request, reply));
        if (user.isPresent()
                && reply.rights().isSuperUser()
                && offersPasswordOf(user.get(), request.bodyBytes())) {
            reply.succeedWithRemark(UserInfo.PASSWORD_MATCHES);
        } else {
            Answers.found(reply, user.map(it -> infoOf(view, it)));
        }
    }

    /** Lets a super user find out whether setting a password would change it. */
    private static boolean offersPasswordOf(User user, byte[] body) {
        String password = body.length == 0 ? "" : WireJson.read(body, UserInfo.class).password();
        return !password.isEmpty() && user.secrets().contains(Secret.of(password));
    }

    void list(RemotingCommand request, Reply reply) {
        String filter = request.fields().as(ListUsersRequestHeader.class).filter();
        UserDirectory.View view = directory.view();
        Answers.list(
                reply,
                view.rules().users().stream()
                        .filter(user -> user.name().contains(filter))
                        .map(user -> infoOf(view, user))
                        .toList());
    }

    void export(RemotingCommand request, Reply reply) {
        UserDirectory.View view = directory.view();
        User user = UserChanges.known(view, nameIn(request, reply));
        reply.succeedWith(changes.stored(view, user).withRules(List.of()));
    }

    void importUser(RemotingCommand request, Reply reply) {
        String name = nameIn(request, reply);
        StoredUser copy = StoredUser.read(WireJson.object(request.bodyBytes()));
        if (!copy.name().equals(name) || copy.sealed().size() > MAX_BOXES) {
            throw invalid("the body is no export of user '" + name + "'");
        }
        List<Secret> secrets =
                outside.keys().open(name, copy.sealed()).orElseThrow(() -> locked(name)).secrets();
        StoredUser user = copy.withSealed(changes.seal(name, secrets));
        changes.make(
                reply,
                view ->
                        Change.to(
                                user.withRules(
                                        view.rules().user(name).isPresent()
                                                ? changes.existing(view, name).rules()
                                                : List.of())));
    }

    private static UserInfo infoOf(UserDirectory.View view, User user) {
        return new UserInfo(
                user.name(),
                "",
                user.type().toString(),
                user.isEnabled() ? UserInfo.ENABLED : UserInfo.DISABLED,
                user.secrets().size() > 1,
                user.secrets().isEmpty(),
                view.sourceOf(user.name()));
    }

    private static String nameIn(RemotingCommand request, Reply reply) {
        String name =
                User.requireValidName(request.fields().as(UserRequestHeader.class).username());
        reply.rights().note("username", name);
        return name;
    }

    private static UserInfo bodyOf(RemotingCommand request, String name, Reply reply) {
        UserInfo user = WireJson.read(request.bodyBytes(), UserInfo.class);
        if (!user.username().isEmpty() && !user.username().equals(name)) {
            throw invalid("the header names user '" + name + "', and the body another one");
        }
        reply.rights().note("userType", user.userType());
        reply.rights().note("userStatus", user.userStatus());
        reply.rights().note("password", hasPassword(user) ? "set" : "");
        return user;
    }

    /** A form that showed the mask sends it back. */
    private static boolean hasPassword(UserInfo user) {
        return !user.password().isEmpty() && !user.password().equals(Secret.MASK);
    }

    private static UserType typeOr(UserInfo user, UserType otherwise) {
        return user.userType().isEmpty() ? otherwise : UserType.parse(user.userType());
    }

    private static boolean isEnabledOr(UserInfo user, boolean otherwise) {
        return switch (user.userStatus().toLowerCase(Locale.ROOT)) {
            case "" -> otherwise;
            case UserInfo.ENABLED -> true;
            case UserInfo.DISABLED -> false;
            default -> throw invalid("the status of a user is enable or disable");
        };
    }

    private static RequestRefused locked(String name) {
        return RequestRefused.illegalOperation(
                "no key of this broker opens the password of user '"
                        + name
                        + "': give it the same "
                        + UserSources.KEY_SETTINGS
                        + " as the broker that set it, or set a new password");
    }
}
