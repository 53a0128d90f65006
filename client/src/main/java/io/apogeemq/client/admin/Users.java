package io.apogeemq.client.admin;

import static io.apogeemq.remoting.code.RequestCode.AUTH_CREATE_ACL;
import static io.apogeemq.remoting.code.RequestCode.AUTH_CREATE_USER;
import static io.apogeemq.remoting.code.RequestCode.AUTH_DELETE_ACL;
import static io.apogeemq.remoting.code.RequestCode.AUTH_DELETE_USER;
import static io.apogeemq.remoting.code.RequestCode.AUTH_GET_ACL;
import static io.apogeemq.remoting.code.RequestCode.AUTH_GET_USER;
import static io.apogeemq.remoting.code.RequestCode.AUTH_LIST_ACL;
import static io.apogeemq.remoting.code.RequestCode.AUTH_LIST_USER;
import static io.apogeemq.remoting.code.RequestCode.AUTH_UPDATE_USER;
import static io.apogeemq.remoting.code.RequestCode.EXPLAIN_ACCESS;
import static io.apogeemq.remoting.code.RequestCode.EXPORT_USER;
import static io.apogeemq.remoting.code.RequestCode.GET_OLD_PASSWORD_CLIENTS;
import static io.apogeemq.remoting.code.RequestCode.IMPORT_USER;
import static io.apogeemq.remoting.code.RequestCode.ROTATE_PASSWORD;

import io.apogeemq.common.access.Action;
import io.apogeemq.common.access.PolicyType;
import io.apogeemq.common.access.Resource;
import io.apogeemq.common.access.Rule;
import io.apogeemq.common.access.Secret;
import io.apogeemq.common.access.UserType;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.user.AccessExplanation;
import io.apogeemq.remoting.protocol.user.AclInfo;
import io.apogeemq.remoting.protocol.user.AclRequestHeader;
import io.apogeemq.remoting.protocol.user.ExplainAccessRequestHeader;
import io.apogeemq.remoting.protocol.user.ListAclsRequestHeader;
import io.apogeemq.remoting.protocol.user.ListUsersRequestHeader;
import io.apogeemq.remoting.protocol.user.OldPasswordClients;
import io.apogeemq.remoting.protocol.user.UserInfo;
import io.apogeemq.remoting.protocol.user.UserRequestHeader;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * The users of a broker, and their rules. Each group of brokers has its own, so a change goes to every master. It returns
 * the broker's warning for the operator, usually empty. Only {@link #findWithPassword} returns a password.
 *
 * <p>Threads and errors: see {@link AdminClient}.
 */
public final class Users {
    private static final byte[] NO_BODY = {};

    private final AdminCalls calls;

    Users(AdminCalls calls) {
        this.calls = calls;
    }

    /** @param filter a part of the name; empty: all */
    public List<UserInfo> list(String brokerAddress, String filter) {
        var header = new ListUsersRequestHeader(filter);
        Answer answer =
                calls.ask("the request for the users", brokerAddress, AUTH_LIST_USER, header);
        return objects(answer, it -> it.as(UserInfo.class).withoutPassword());
    }

    public Optional<UserInfo> find(String brokerAddress, String name) {
        return fetch(brokerAddress, name).map(UserInfo::withoutPassword);
    }

    /** RocketMQ's broker tells the password, and ours does not. */
    public Optional<UserInfo> findWithPassword(String brokerAddress, String name) {
        return fetch(brokerAddress, name);
    }

    /** Whether this is a valid password of the user. False also if the broker can't tell. */
    public boolean hasPassword(String brokerAddress, String name, Secret password) {
        byte[] question = UserInfo.of(name, password.reveal(), "", "").toJson();
        Answer answer = askAbout("lookup", brokerAddress, AUTH_GET_USER, name, question);
        return answer.body().length == 0
                ? answer.remark().equals(UserInfo.PASSWORD_MATCHES)
                : answer.as(UserInfo.class).password().equals(password.reveal());
    }

    /** Creates a user, or gives it this password, type and status. */
    public String put(String masterAddress, UserInfo user) {
        return put(masterAddress, user, new UserRequestHeader(user.username()));
    }

    /** The same for a user from another broker. Its password is not new, so it may be short. */
    public String putImported(String masterAddress, UserInfo user) {
        return put(
                masterAddress,
                user,
                out -> {
                    new UserRequestHeader(user.username()).write(out);
                    out.put(UserRequestHeader.IMPORTED, "true");
                });
    }

    private String put(String masterAddress, UserInfo user, CommandHeader header) {
        boolean exists = fetch(masterAddress, user.username()).isPresent();
        int code = exists ? AUTH_UPDATE_USER : AUTH_CREATE_USER;
        return calls.ask(
                        "copy of user '" + user.username() + "'",
                        masterAddress,
                        code,
                        header,
                        user.toJson())
                .remark();
    }

    /** Fails if the user exists with another password or type, or is disabled. */
    public String create(String masterAddress, String name, Secret password, UserType type) {
        return send(
                "creation",
                masterAddress,
                AUTH_CREATE_USER,
                UserInfo.of(name, password.reveal(), type.toString(), ""));
    }

    /** Changes what is not empty, in one step. A new password ends all earlier ones. */
    public String update(String masterAddress, UserInfo change) {
        return send("update", masterAddress, AUTH_UPDATE_USER, change);
    }

    public String setEnabled(String masterAddress, String name, boolean isEnabled) {
        String status = isEnabled ? UserInfo.ENABLED : UserInfo.DISABLED;
        return update(masterAddress, UserInfo.of(name, "", "", status));
    }

    /** Sets a password, and keeps the present one valid until {@link #finishRotation}. Can be repeated. */
    public String rotate(String masterAddress, String name, Secret password) {
        return send(
                "rotation",
                masterAddress,
                ROTATE_PASSWORD,
                UserInfo.of(name, password.reveal(), "", ""));
    }

    /** Who has signed with the previous password at this broker, which may be a slave. Only ApogeeMQ's brokers know this. */
    public OldPasswordClients oldPasswordClients(String brokerAddress, String name) {
        return askAbout(
                        "the request for the clients",
                        brokerAddress,
                        GET_OLD_PASSWORD_CLIENTS,
                        name,
                        NO_BODY)
                .as(OldPasswordClients.class);
    }

    /** Ends the previous password. */
    public String finishRotation(String masterAddress, String name) {
        return send("rotation", masterAddress, ROTATE_PASSWORD, UserInfo.of(name, "", "", ""));
    }

    /** Deletes a user with its rules. Succeeds if there is none. */
    public String delete(String masterAddress, String name) {
        return askAbout("deletion", masterAddress, AUTH_DELETE_USER, name, NO_BODY).remark();
    }

    /**
     * Creates or replaces a user with the password, type and status that it has on another broker; its rules are not
     * copied. Between ApogeeMQ's brokers the password travels encrypted, so both need the same key.
     *
     * @throws NotFoundException if the source has no such user
     */
    public String copy(String fromAddress, String toMasterAddress, String name) {
        UserInfo user =
                fetch(fromAddress, name)
                        .orElseThrow(
                                () ->
                                        new NotFoundException(
                                                "broker "
                                                        + fromAddress
                                                        + " has no user '"
                                                        + name
                                                        + "'"));
        if (user.password().isEmpty()) {
            byte[] sealed = askAbout("export", fromAddress, EXPORT_USER, name, NO_BODY).body();
            return askAbout("import", toMasterAddress, IMPORT_USER, name, sealed).remark();
        }
        return putImported(toMasterAddress, user);
    }

    /** The user's passwords, encrypted once for each key of the broker. RocketMQ's brokers refuse this. */
    public List<String> sealedPasswords(String brokerAddress, String name) {
        return askAbout("export", brokerAddress, EXPORT_USER, name, NO_BODY)
                .as(it -> WireJson.object(it).arrayOrEmpty("sealed").toStrings());
    }

    /** The rules of all users that have any. Each filter is a part of the text; empty: all. */
    public List<AclInfo> acls(String brokerAddress, String subjectFilter, String resourceFilter) {
        var header = new ListAclsRequestHeader(subjectFilter, resourceFilter);
        return objects(
                calls.ask("the request for the ACLs", brokerAddress, AUTH_LIST_ACL, header),
                in -> in.as(AclInfo.class));
    }

    /** Empty also for an unknown user. */
    public List<Rule> rules(String brokerAddress, String name) {
        var header = new AclRequestHeader(AclInfo.subjectOf(name), "", "");
        byte[] body = calls.ask(aclOf(name), brokerAddress, AUTH_GET_ACL, header).body();
        return body.length == 0 ? List.of() : WireJson.read(body, AclInfo.class).rules();
    }

    /** Adds rules. They replace those that the user has for the same resources in the same policy. */
    public String putRules(String masterAddress, String name, List<Rule> rules) {
        AclInfo acl = AclInfo.of(name, rules);
        var header = new AclRequestHeader(acl.subject(), "", "");
        return calls.ask(
                        "update of " + aclOf(name),
                        masterAddress,
                        AUTH_CREATE_ACL,
                        header,
                        acl.toJson())
                .remark();
    }

    /** Deletes the rules for exactly this resource. */
    public String deleteRules(
            String masterAddress, String name, PolicyType policy, Resource resource) {
        return deleteRules(masterAddress, name, policy.toString(), resource.toString());
    }

    /** Deletes all rules of a user. */
    public String deleteRules(String masterAddress, String name) {
        return deleteRules(masterAddress, name, "", "");
    }

    private String deleteRules(String address, String name, String policy, String resource) {
        var header = new AclRequestHeader(AclInfo.subjectOf(name), policy, resource);
        return calls.ask("deletion of " + aclOf(name), address, AUTH_DELETE_ACL, header).remark();
    }

    /**
     * What the rules of a broker say about a request. Only ApogeeMQ's brokers know this.
     *
     * @param resource one topic, group or cluster, not a pattern
     * @param sourceIp where the request would come from; empty: from here
     */
    public AccessExplanation explain(
            String brokerAddress, String name, Action action, Resource resource, String sourceIp) {
        var header =
                new ExplainAccessRequestHeader(
                        name, action.toString(), resource.toString(), sourceIp);
        return calls.ask(
                        "the request for the rights of user '" + name + "'",
                        brokerAddress,
                        EXPLAIN_ACCESS,
                        header)
                .as(AccessExplanation.class);
    }

    private Optional<UserInfo> fetch(String address, String name) {
        byte[] body = askAbout("lookup", address, AUTH_GET_USER, name, NO_BODY).body();
        return body.length == 0
                ? Optional.empty()
                : Optional.of(WireJson.read(body, UserInfo.class));
    }

    private String send(String what, String address, int code, UserInfo user) {
        return askAbout(what, address, code, user.username(), user.toJson()).remark();
    }

    private Answer askAbout(String what, String address, int code, String name, byte[] body) {
        return calls.ask(
                what + " of user '" + name + "'", address, code, new UserRequestHeader(name), body);
    }

    private static String aclOf(String name) {
        return "the ACL of user '" + name + "'";
    }

    private static <T> List<T> objects(Answer answer, Function<JsonObject, T> read) {
        return answer.body().length == 0
                ? List.of()
                : WireJson.array(answer.body()).toObjects(read);
    }
}
