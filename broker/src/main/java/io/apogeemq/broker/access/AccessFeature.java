package io.apogeemq.broker.access;

import static io.apogeemq.broker.feature.Roles.ANY_ROLE;
import static io.apogeemq.broker.feature.Roles.MASTER;
import static io.apogeemq.broker.feature.RunsOn.ADMIN;
import static io.apogeemq.broker.feature.RunsOn.IO;
import static io.apogeemq.remoting.access.Permission.SUPER_USER;
import static io.apogeemq.remoting.code.RequestCode.AUTH_CREATE_ACL;
import static io.apogeemq.remoting.code.RequestCode.AUTH_CREATE_USER;
import static io.apogeemq.remoting.code.RequestCode.AUTH_DELETE_ACL;
import static io.apogeemq.remoting.code.RequestCode.AUTH_DELETE_USER;
import static io.apogeemq.remoting.code.RequestCode.AUTH_GET_ACL;
import static io.apogeemq.remoting.code.RequestCode.AUTH_GET_USER;
import static io.apogeemq.remoting.code.RequestCode.AUTH_LIST_ACL;
import static io.apogeemq.remoting.code.RequestCode.AUTH_LIST_USER;
import static io.apogeemq.remoting.code.RequestCode.AUTH_UPDATE_ACL;
import static io.apogeemq.remoting.code.RequestCode.AUTH_UPDATE_USER;
import static io.apogeemq.remoting.code.RequestCode.COMPARE_PASSWORDS;
import static io.apogeemq.remoting.code.RequestCode.DELETE_ACL_CONFIG;
import static io.apogeemq.remoting.code.RequestCode.EXPLAIN_ACCESS;
import static io.apogeemq.remoting.code.RequestCode.EXPORT_USER;
import static io.apogeemq.remoting.code.RequestCode.GET_ACCESS_STATE;
import static io.apogeemq.remoting.code.RequestCode.GET_ADMINISTRATORS;
import static io.apogeemq.remoting.code.RequestCode.GET_BROKER_CLUSTER_ACL_CONFIG;
import static io.apogeemq.remoting.code.RequestCode.GET_BROKER_CLUSTER_ACL_INFO;
import static io.apogeemq.remoting.code.RequestCode.GET_NEWER_USERS;
import static io.apogeemq.remoting.code.RequestCode.GET_OLD_PASSWORD_CLIENTS;
import static io.apogeemq.remoting.code.RequestCode.GET_TOLERATED_CLIENTS;
import static io.apogeemq.remoting.code.RequestCode.IMPORT_USER;
import static io.apogeemq.remoting.code.RequestCode.ROTATE_PASSWORD;
import static io.apogeemq.remoting.code.RequestCode.UPDATE_AND_CREATE_ACL_CONFIG;
import static io.apogeemq.remoting.code.RequestCode.UPDATE_GLOBAL_WHITE_ADDRS_CONFIG;
import static io.apogeemq.remoting.code.RequestCode.WHO_AM_I;

import io.apogeemq.broker.feature.FeatureHost;
import io.apogeemq.broker.feature.Lasting;
import io.apogeemq.broker.state.StateFeature;
import io.apogeemq.common.access.AccessRules;
import io.apogeemq.remoting.access.AccessConfig;
import io.apogeemq.remoting.access.Permission;
import io.apogeemq.remoting.command.HeaderFields;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.guard.AdministratorVersions;
import io.apogeemq.remoting.protocol.user.AclInfo;
import io.apogeemq.remoting.protocol.user.UserRequestHeader;
import io.apogeemq.remoting.server.AccessRequests;
import io.apogeemq.remoting.server.Reply;
import io.apogeemq.remoting.server.RequestProcessor;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;

/** Users and their rules: gives them to the guard of requests, and serves their administration. */
public final class AccessFeature {
    private record Users(UserDirectory directory, UserTable table) {}

    private static final Lasting<Users> USERS = new Lasting<>();

    /** The next role begins with these users, also if it has opened the store again. */
    private static final Lasting<AtomicReference<UserDirectory>> LATEST = Lasting.withPorts();

    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);
    private static final Duration SEALING_INTERVAL = Duration.ofSeconds(1);

    private static final Permission OF_USER = aboutItself(in -> in.stringOr("username", ""));
    private static final Permission OF_SUBJECT =
            aboutItself(in -> AclInfo.usernameOf(in.stringOr("subject", "User:")));

    private final UserDirectory directory;
    private final AccessConfig config;
    private final Administrators administrators;
    private final String cluster;

    /**
     * @param master the address of a slave's master, if it knows one
     * @param isSeeded false while a new replica set has only the first password, which the cluster may have changed
     */
    public AccessFeature(
            FeatureHost host,
            StateFeature state,
            UserSources outside,
            UserGate gate,
            String bindAddress,
            Supplier<Optional<String>> master,
            BooleanSupplier isSeeded) {
        AtomicReference<UserDirectory> latest = LATEST.in(host, AtomicReference::new);
        Users opened =
                USERS.in(host, () -> open(state, outside, Optional.ofNullable(latest.get())));
        directory = opened.directory();
        config = host.guard().config();
        state.holdings()
                .in(UserTable.NAME)
                .nothing("rules outlast the names in them, and copyUser copies them");
        latest.set(directory);
        gate.noteStore(directory.view().table().isEmpty() && host.store().offsets().max() == 0);
        host.guard().useRules(() -> isSeeded.getAsBoolean() ? rulesBehind(gate) : AccessRules.NONE);

        cluster = host.identity().clusterName();
        administrators = new Administrators(outside, host.clock());
        var changes =
                new UserChanges(
                        directory, outside, administrators, state, opened.table(), host.clock());
        var newer = new NewerUsers(host, directory, outside, gate);
        var users = new UserAdmin(directory, outside, changes, new PasswordRule(host.live()));
        var acls = new AclAdmin(directory, changes);
        var accounts = new AccountAdmin(directory, outside.files(), host.identity(), host.clock());
        var explainer =
                new AccessExplainer(directory, host.guard().config(), host.live()::isAccessLogOnly);
        var access = new AccessRequests(host.guard(), bindAddress);
        host.serve(GET_ACCESS_STATE, access::state, AccessRequests.STATE, ADMIN, ANY_ROLE);
        host.serve(WHO_AM_I, access::whoAmI, AccessRequests.WHO_AM_I, IO, ANY_ROLE);

        Permission looking = SUPER_USER.reading();
        host.serve(GET_TOLERATED_CLIENTS, access::tolerated, looking, ADMIN, ANY_ROLE);
        BiConsumer<Integer, RequestProcessor> serveChange = servingChanges(host, master);
        serveChange.accept(AUTH_CREATE_USER, users::create);
        serveChange.accept(AUTH_UPDATE_USER, users::update);
        serveChange.accept(AUTH_DELETE_USER, users::delete);
        serveChange.accept(AUTH_CREATE_ACL, acls::put);
        serveChange.accept(AUTH_UPDATE_ACL, acls::put);
        serveChange.accept(AUTH_DELETE_ACL, acls::delete);
        host.serve(ROTATE_PASSWORD, users::rotate, OF_USER, ADMIN, MASTER);
        host.serve(
                GET_OLD_PASSWORD_CLIENTS,
                (request, reply) ->
                        reply.succeedWith(
                                host.guard()
                                        .oldPasswordClients(
                                                request.fields()
                                                        .as(UserRequestHeader.class)
                                                        .username())),
                OF_USER.reading(),
                ADMIN,
                ANY_ROLE);
        host.serve(AUTH_GET_USER, users::get, OF_USER.reading(), ADMIN, ANY_ROLE);
        host.serve(AUTH_LIST_USER, users::list, looking, ADMIN, ANY_ROLE);
        host.serve(GET_ADMINISTRATORS, this::versions, looking, ADMIN, ANY_ROLE);
        host.serve(
                COMPARE_PASSWORDS,
                new BlindPasswords(directory::rules)::serve,
                looking,
                ADMIN,
                ANY_ROLE);
        host.serve(GET_NEWER_USERS, newer::serve, Permission.SERVER, ADMIN, ANY_ROLE);
        host.serve(EXPORT_USER, users::export, SUPER_USER, ADMIN, ANY_ROLE);
        host.serve(IMPORT_USER, users::importUser, SUPER_USER, ADMIN, MASTER);
        host.serve(AUTH_GET_ACL, acls::get, OF_SUBJECT.reading(), ADMIN, ANY_ROLE);
        host.serve(AUTH_LIST_ACL, acls::list, looking, ADMIN, ANY_ROLE);
        host.serve(EXPLAIN_ACCESS, explainer::explain, OF_USER.reading(), ADMIN, ANY_ROLE);
        host.serve(UPDATE_AND_CREATE_ACL_CONFIG, accounts::update, SUPER_USER, ADMIN, ANY_ROLE);
        host.serve(DELETE_ACL_CONFIG, accounts::delete, SUPER_USER, ADMIN, ANY_ROLE);
        host.serve(
                UPDATE_GLOBAL_WHITE_ADDRS_CONFIG,
                accounts::updateWhiteAddresses,
                SUPER_USER,
                ADMIN,
                ANY_ROLE);
        host.serve(GET_BROKER_CLUSTER_ACL_INFO, accounts::versions, looking, ADMIN, ANY_ROLE);
        host.serve(GET_BROKER_CLUSTER_ACL_CONFIG, accounts::accounts, looking, ADMIN, ANY_ROLE);

        host.store().failingTasks().watch("user-passwords", directory::lockedUsers);
        if (host.isMaster() && outside.keys().canSeal()) {
            host.every(SEALING_INTERVAL, "password-keys", changes::sealAgain, host.admin());
        }
        BooleanSupplier hasSuperUsers = () -> true;
        if ((host.isMaster() || host.isStandby())
                && config.isEnabled()
                && config.innerCredentials().isPresent()) {
            hasSuperUsers =
                    new AdministratorExchange(
                                    host, directory, administrators, changes, isSeeded, gate)
                            ::hasHeard;
        }
        if (config.isEnabled()) {
            var around =
                    new UserCatchUp.Surroundings(
                            isSeeded, master, state.journal()::hasTablesOfMaster, hasSuperUsers);
            new UserCatchUp(host, gate, newer, changes, around);
        } else {
            gate.open();
        }
        if (outside.files().mainPath().isPresent()) {
            host.store().failingTasks().watch("acl-files", outside.files()::problem);
            host.guard().reportRulesProblem(outside.files()::problem);
            host.every(POLL_INTERVAL, "acl-polling", () -> reload(outside.files()), host.admin());
        }
    }

    private static Permission aboutItself(Function<HeaderFields, String> user) {
        return Permission.changing(
                "super user, or the user that it names",
                (request, rights) -> rights.requireSuperUserOr(user.apply(request.fields())));
    }

    /** Hot. Servers of RocketMQ 4 are known by their white addresses. */
    private AccessRules rulesBehind(UserGate gate) {
        AccessRules rules = directory.rules();
        return gate.isOpen() ? rules : AccessRules.of(List.of(), rules.whiteAddresses());
    }

    /** Whether a user was ever stored or deleted. */
    public boolean hasStoredUsers() {
        UserTable.Content table = directory.view().table();
        return !table.isEmpty() || !table.versions().isEmpty();
    }

    /** Why users of the log can't get in here; empty if all can. */
    public String lockedUsers() {
        return directory.lockedUsers();
    }

    /** Equal on brokers that agree in the rules which don't travel in the log. */
    public AccessDigest digest() {
        return new AccessDigest(config, directory.view().files());
    }

    /** Declares the changes that RocketMQ's mqadmin also sends to slaves. */
    private static BiConsumer<Integer, RequestProcessor> servingChanges(
            FeatureHost host, Supplier<Optional<String>> master) {
        if (host.isMaster() || !host.guard().config().isEnabled()) {
            return (code, change) ->
                    host.serve(code, ChangeRelay.receiving(change), SUPER_USER, ADMIN, MASTER);
        }
        var relay = new ChangeRelay(host.client(), master);
        return (code, change) -> host.serve(code, relay, SUPER_USER, ADMIN, ANY_ROLE);
    }

    private void versions(RemotingCommand request, Reply reply) {
        var entries =
                administrators.in(directory.view().table()).stream()
                        .map(
                                it ->
                                        new AdministratorVersions.Entry(
                                                cluster, it.name(), it.version()))
                        .toList();
        reply.succeedWith(new AdministratorVersions(!config.isEnabled(), entries));
    }

    private static Users open(
            StateFeature state, UserSources outside, Optional<UserDirectory> ofLastRole) {
        var directory = new UserDirectory(outside);
        UserTable.Content earlier = ofLastRole.orElse(directory).view().table();
        var table = new UserTable(outside.keys(), directory::tableChanged).after(earlier);
        return new Users(directory, state.journal().open(table));
    }

    private void reload(AclFiles files) {
        files.poll();
        directory.filesChanged();
    }
}
