package io.apogeemq.remoting.access;

import io.apogeemq.common.access.AccessRules;
import io.apogeemq.common.access.AddressSet;
import io.apogeemq.common.access.IpAddress;
import io.apogeemq.common.access.Secret;
import io.apogeemq.common.access.User;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.Workers;
import io.apogeemq.common.config.Lockdown;
import io.apogeemq.remoting.access.PasswordTurns.Lane;
import io.apogeemq.remoting.access.Permission.Kind;
import io.apogeemq.remoting.access.Sender.Proof;
import io.apogeemq.remoting.code.Reason;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.Forwarded;
import io.apogeemq.remoting.protocol.guard.AccessMode;
import io.apogeemq.remoting.protocol.guard.AccessState;
import io.apogeemq.remoting.protocol.guard.Identity;
import io.apogeemq.remoting.protocol.guard.ToleratedClients;
import io.apogeemq.remoting.protocol.user.OldPasswordClients;
import io.apogeemq.remoting.tls.PlaintextPeers;
import io.apogeemq.remoting.tls.TlsMode;
import io.apogeemq.remoting.tls.TlsServer;
import java.net.InetAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * Finds out who sent a request, before any work is done for it, and refuses strangers.
 *
 * <pre>
 * access control   sends, pulls, reads       changes, backups, requests of servers
 * off              {@link ClientAddresses}   those among adminAddresses
 * only logs        anybody, or those named   whoever is allowed, and adminAddresses
 * on               whoever is allowed        whoever is allowed
 * </pre>
 *
 * <p>Threads: safe for any thread; never blocks. Owns the thread {@code audit}.
 *
 * <p>Hot path: while access control is off, a send or pull takes a look-up of its address. While it is on, a
 * request takes one HMAC and a few small objects.
 */
public final class Guard implements AutoCloseable {
    /** Begins the remark if the sender is not known. */
    public static final String NOT_AUTHENTICATED = Reason.NOT_AUTHENTICATED.text();

    /** Begins the remark if the sender lacks a right. */
    public static final String NOT_AUTHORIZED = Reason.NOT_AUTHORIZED.text();

    private static final String UNSIGNED =
            "the request is not signed; give the client an access key and a secret key";
    private static final String WRONG_SIGNATURE =
            "the access key is unknown or disabled, or the secret key is wrong";
    private static final String LACKS_USERS =
            "this broker is catching up and may not have all users yet; try another one, or again later";
    private static final String UNKNOWN_GATEWAY =
            "the gRPC gateway is not known as a server; give all brokers the same "
                    + AccessKeys.INNER_CREDENTIALS;
    private static final String OLD_DATE =
            "the signed date is more than "
                    + Forwarded.MAX_AGE.toHours()
                    + " hours from the time of the broker";

    /** What Apache's brokers send to a NameServer. */
    private static final Set<Integer> REGISTRATION =
            Set.of(
                    RequestCode.REGISTER_BROKER,
                    RequestCode.UNREGISTER_BROKER,
                    RequestCode.BROKER_HEARTBEAT,
                    RequestCode.QUERY_DATA_VERSION,
                    RequestCode.REGISTER_TOPIC_IN_NAMESRV);

    private static final Duration PAUSE_AFTER_WRONG = Duration.ofMillis(100);
    private static final int LANES_PER_ADDRESS = 32;

    /** The guard that a server has now. {@link Rights} outlast a role, and must keep nothing of it alive. */
    static final class Latest {
        volatile Guard guard;
    }

    private final AccessConfig config;
    private final String server;
    private final String cluster;
    private final Clock clock;
    private final Optional<TlsServer> tls;
    private final Lockdown lockdown;
    private final Authenticator authenticator;
    private final PasswordTurns turns;
    private final AuditLog audit;
    private final RefusedClient refusedClient;
    private final ListedAddresses admins;
    private final int[] unsignedCodes;
    private final int[] unruledCodes;
    private final BooleanSupplier isLogOnly;
    private final Map<Integer, Permission> permissions = new ConcurrentHashMap<>();
    private volatile Supplier<AccessRules> rules;
    private volatile BooleanSupplier mayLackUsers = () -> false;
    private volatile Supplier<String> rulesProblem = () -> "";
    private volatile UnaryOperator<String> parents = UnaryOperator.identity();
    private volatile Latest latest = new Latest();
    private volatile OldPasswordUses oldPasswords;

    /**
     * Knows the inner credentials and the initial user, until it gets other {@link #useRules rules}.
     *
     * @param isLogOnly the current value of that setting
     * @param server its name in the audit log
     * @param cluster its name in rules
     * @param auditThread makes a thread with a queue of the given capacity
     */
    public Guard(
            AccessConfig config,
            BooleanSupplier isLogOnly,
            String server,
            String cluster,
            Clock clock,
            Optional<TlsServer> tls,
            Lockdown lockdown,
            IntFunction<Workers> auditThread) {
        this.config = config;
        this.isLogOnly = isLogOnly;
        this.server = server;
        this.cluster = cluster;
        this.clock = clock;
        this.tls = tls;
        this.lockdown = lockdown;
        this.oldPasswords = new OldPasswordUses(clock);
        this.authenticator = new Authenticator(config);
        this.turns = new PasswordTurns(PAUSE_AFTER_WRONG, LANES_PER_ADDRESS, clock);
        this.audit = new AuditLog(server, config.audits(), clock, auditThread);
        this.refusedClient = new RefusedClient(clock);
        this.admins = new ListedAddresses(config.adminAddresses());
        this.unsignedCodes = sorted(config.unsignedCodes());
        this.unruledCodes = sorted(config.unruledCodes());
        List<User> initial =
                config.initialUser().stream()
                        .map(it -> User.superUser(it.accessKey(), Secret.of(it.secretKey())))
                        .toList();
        AccessRules fixed = AccessRules.of(initial, AddressSet.NONE);
        rules = () -> fixed;
        latest.guard = this;
    }

    /** Call before this guard is used. It takes over the {@link Rights} of connected clients, and the sources of users. */
    public void succeed(Guard earlier) {
        audit.succeed(earlier.audit);
        rules = earlier.rules;
        mayLackUsers = earlier.mayLackUsers;
        parents = earlier.parents;
        oldPasswords = earlier.oldPasswords;
        latest = earlier.latest;
        latest.guard = this;
    }

    private static int[] sorted(Set<Integer> codes) {
        return codes.stream().mapToInt(Integer::intValue).sorted().toArray();
    }

    /** Takes the users from there, anew for each question. */
    public void useRules(Supplier<AccessRules> current) {
        rules = current;
    }

    /** Meanwhile a signature that does not match is answered so that the client tries another server, or again. */
    public void mayLackUsersWhile(BooleanSupplier condition) {
        mayLackUsers = condition;
    }

    /** @param current the topic whose rules apply to a light queue; empty if it does not exist yet */
    public void useParents(UnaryOperator<String> current) {
        parents = current;
    }

    long nowMillis() {
        return clock.millis();
    }

    String parentOf(String lightQueue) {
        return parents.apply(lightQueue);
    }

    /** Tells tools why the rules are older than their file; an empty text: they are not. */
    public void reportRulesProblem(Supplier<String> current) {
        rulesProblem = current;
    }

    public AccessConfig config() {
        return config;
    }

    /** The users at this moment. */
    public AccessRules rules() {
        return rules.get();
    }

    /** Requests that were refused, or would have been. */
    public long refusals() {
        return audit.refusals();
    }

    /** Who was refused and why, if a producer or consumer was in the last half minute. */
    public Optional<String> refusedClient(Rights asker) {
        return refusedClient.recent(asker);
    }

    /** The permissions of the server's requests, by code. */
    public Map<Integer, Permission> permissions() {
        return Map.copyOf(permissions);
    }

    /** Notes the permission of a code, and returns whether its requests have to pass {@link #admit}. The others pass {@link #admitByAddress}. */
    public boolean declare(int code, Permission permission) {
        permissions.put(code, permission);
        return config.isEnabled()
                ? permission.kind() != Kind.PUBLIC || permission.isConditional()
                : permission.isAdministrative();
    }

    /**
     * Refuses a peer that is not among the {@link ClientAddresses}, and such a client of a gateway or slave. Routes are
     * public, as with access control: Apache's producers would turn that refusal into "No route info", and they show a broker's.
     *
     * @throws RequestRefused if the sender is not admitted
     */
    public Rights admitByAddress(RemotingCommand request, Signers peer) {
        int code = request.code();
        if (!config.isEnabled() && code != RequestCode.GET_ROUTEINFO_BY_TOPIC) {
            requireClientAddress(peer.address(), code, false);
            String forwardedFor = request.fields().stringOrNull(Forwarded.ADDRESS);
            if (forwardedFor != null) {
                requireClientAddress(authenticator.address(forwardedFor), code, true);
            }
        }
        return Rights.ALL;
    }

    private void requireClientAddress(IpAddress from, int code, boolean isForwarded) {
        if (!config.clients().contains(from)) {
            String why = ClientAddresses.refusal(from, "the server '" + server + "'");
            audit.refused(true, "", from, code, why);
            refusedClient.note("", from, code, isForwarded, why);
            throw Reason.NOT_AUTHORIZED.refusal(why);
        }
    }

    /**
     * Identifies the sender. The caller goes on with {@link Rights#check}.
     *
     * @throws RequestRefused if the sender is not admitted
     * @throws Signers.NotYet if the signature has to wait for its turn
     */
    public Rights admit(Permission declared, RemotingCommand request, Signers peer) {
        admitByAddress(request, peer);
        Permission permission = declared.of(request);
        int code = request.code();
        IpAddress from = peer.address();
        if (permission.kind() == Kind.PUBLIC) {
            return new Rights(
                    latest, Sender.nameless(Proof.NONE, from, false), code, permission, null);
        }
        boolean isForwarded = request.fields().has(Forwarded.ADDRESS);
        Sender sender;
        if (!config.isEnabled() || isUnasked(code)) {
            sender = Sender.nameless(Proof.NOT_ASKED, from, isForwarded);
        } else {
            sender = isForwarded ? forwarded(request, peer) : direct(request, permission, peer);
        }
        if (sender.hasOldPassword() && code != RequestCode.WHO_AM_I) { // an idle console asks that
            oldPasswords.note(sender, request);
        }
        if (permission.isRestricted() && isForwarded) {
            throw refusal(sender, code, "the gRPC gateway forwards no administration");
        }
        if (sender.proof() == Proof.NOT_ASKED || sender.proof() == Proof.TOLERATED) {
            requireAdminAddress(sender, code, permission);
        }
        boolean isChange = permission.isChange();
        return new Rights(
                latest, sender, code, permission, isChange ? audit.begin(sender, request) : null);
    }

    private boolean isUnasked(int code) {
        return contains(unsignedCodes, code) && !authorizes(code);
    }

    private Sender direct(RemotingCommand request, Permission permission, Signers peer) {
        IpAddress from = peer.address();
        AccessRules now = rules();
        String name = request.fields().stringOr(RequestSignature.ACCESS_KEY, "");
        Sender signer = name.isEmpty() ? null : signer(request, name, peer, now);
        // A user stays who it is, also if its console runs beside a trusted server.
        if (signer != null) {
            return signer;
        }
        if (permission.isForServers()
                && trustedServers().contains(from)
                && (!lockdown.trustsOnlyRegistrations() || REGISTRATION.contains(request.code()))) {
            return Sender.nameless(Proof.SERVER_ADDRESS, from, false);
        }
        return stranger(request.code(), name, from, false, peer, now);
    }

    /** Only a server is believed about its client, and none of its own rights pass to that client. */
    private Sender forwarded(RemotingCommand request, Signers gateway) {
        AccessRules now = rules();
        int code = request.code();
        Forwarded client = Forwarded.read(request.fields()).orElseThrow();
        if (!authenticator.isOfServer(gateway.shownInProcess())) {
            String name = request.fields().stringOr(RequestSignature.ACCESS_KEY, "");
            Sender server = signer(request, name, gateway, now);
            if (server == null || server.proof() != Proof.SERVER) {
                countWrong(name, gateway.address(), gateway, now);
                return unproven(code, "", gateway.address(), true, UNKNOWN_GATEWAY);
            }
        }
        IpAddress from = authenticator.address(client.address());
        Sender signer = client.accessKey().isEmpty() ? null : signer(client, from, gateway, now);
        if (signer == null) {
            return stranger(code, client.accessKey(), from, true, gateway, now);
        }
        return signer.secret() == null || client.isRecentAt(clock.millis())
                ? signer
                : unproven(code, signer.name(), from, true, OLD_DATE);
    }

    private Sender signer(RemotingCommand request, String name, Signers peer, AccessRules now) {
        IpAddress from = peer.address();
        Lane lane = slowed(name, from, now);
        if (lane != null) {
            peer.requireTurn(lane, name, from, secret -> RequestSignature.verify(request, secret));
        }
        return peer.noted(authenticator.signer(request, name, from, now));
    }

    private Sender signer(Forwarded client, IpAddress from, Signers gateway, AccessRules now) {
        Lane lane = slowed(client.accessKey(), from, now);
        if (lane != null) {
            gateway.requireTurn(lane, client.accessKey(), from, client::isSignedWith);
        }
        return gateway.noted(authenticator.signer(client, from, now));
    }

    /** Null if the signature may be checked now. Whoever needs no password does not wait. */
    private Lane slowed(String name, IpAddress from, AccessRules now) {
        Lane lane = turns.slowed(name, from);
        if (lane == null || tolerates(from) || now.whiteAddresses().contains(from)) {
            return null;
        }
        return now.user(name).filter(it -> it.whiteAddresses().contains(from)).isPresent()
                ? null
                : lane;
    }

    private void countWrong(String name, IpAddress from, Signers peer, AccessRules now) {
        if (!name.isEmpty() && !tolerates(from)) {
            peer.missed();
            turns.countWrong(name, now.user(name).isPresent(), from);
        }
    }

    private Sender stranger(
            int code,
            String name,
            IpAddress from,
            boolean isForwarded,
            Signers peer,
            AccessRules now) {
        if (now.whiteAddresses().contains(from)) {
            return Sender.nameless(Proof.WHITE_ADDRESS, from, isForwarded);
        }
        if (!name.isEmpty() && !tolerates(from) && mayLackUsers.getAsBoolean()) {
            // Only the secrets that this server has could be guessed here.
            if (now.user(name).isPresent() || authenticator.isNameOfServer(name)) {
                countWrong(name, from, peer, now);
                audit.refused(true, name, from, code, WRONG_SIGNATURE);
            }
            throw RequestRefused.unavailable(LACKS_USERS);
        }
        countWrong(name, from, peer, now);
        // An unknown name may be a mistyped password, and endless new ones would fill the log.
        String known = now.user(name).isPresent() ? name : "";
        return unproven(
                code, known, from, isForwarded, name.isEmpty() ? UNSIGNED : WRONG_SIGNATURE);
    }

    private Sender unproven(
            int code, String claimed, IpAddress from, boolean isForwarded, String why) {
        boolean refuses = !tolerates(from);
        audit.refused(refuses, claimed, from, code, why);
        if (refuses) {
            refusedClient.note(claimed, from, code, isForwarded, why);
            throw Reason.NOT_AUTHENTICATED.refusal(why);
        }
        return Sender.nameless(Proof.TOLERATED, from, isForwarded);
    }

    /**
     * Whether a server that does not sign may connect from this address.
     *
     * @param what it wants, for the audit log
     */
    public boolean admitsServer(InetAddress peer, String what) {
        IpAddress from = IpAddress.of(peer);
        if (isKnownServer(from)) {
            return true;
        }
        boolean isAdmitted = isOpenTo(from);
        if (config.isEnabled() || !isAdmitted) {
            String key =
                    (config.isEnabled()
                                    ? AccessKeys.TRUSTED_SERVER_ADDRESSES
                                    : AccessKeys.ADMIN_ADDRESSES)
                            .name();
            audit.refused(!isAdmitted, "", from, what, "the address is not among " + key);
        }
        return isAdmitted;
    }

    /** The same for a server that is connected already; logs nothing. */
    public boolean stillAdmitsServer(InetAddress peer) {
        IpAddress from = IpAddress.of(peer);
        return isKnownServer(from) || isOpenTo(from);
    }

    private AddressSet trustedServers() {
        return lockdown.has(AccessKeys.TRUSTED_SERVER_ADDRESSES)
                ? AddressSet.NONE
                : config.trustedServerAddresses();
    }

    private boolean isKnownServer(IpAddress from) {
        return config.isEnabled()
                && ((trustedServers().contains(from) && !lockdown.trustsOnlyRegistrations())
                        || rules().whiteAddresses().contains(from));
    }

    private boolean isOpenTo(IpAddress from) {
        return (!config.isEnabled() || isLogOnly())
                && admins.contains(from)
                && config.clients().contains(from);
    }

    private void requireAdminAddress(Sender sender, int code, Permission permission) {
        if (permission.isRestricted() && !admins.contains(sender.address())) {
            throw refusal(
                    sender,
                    code,
                    RequestCode.nameOf(code)
                            + " is not taken from "
                            + sender.address()
                            + ", which is not among the server's "
                            + AccessKeys.ADMIN_ADDRESSES);
        }
    }

    private RequestRefused refusal(Sender sender, int code, String why) {
        audit.refused(true, sender.name(), sender.address(), code, why);
        return Reason.NOT_AUTHORIZED.refusal(why);
    }

    /** What the server tells about its access control. It may read the files of a certificate. */
    public AccessState state(String bindAddress) {
        return new AccessState(
                mode(),
                config.authorizes(),
                bindAddress,
                config.adminAddresses().patterns(),
                trustedServers().patterns(),
                rules().whiteAddresses().patterns(),
                config.innerCredentials().isPresent(),
                config.audits(),
                rulesProblem.get(),
                refusals(),
                tls.filter(it -> it.mode() == TlsMode.ENFORCING).isPresent(),
                tls.flatMap(TlsServer::certificateExpiry).map(Instant::toEpochMilli).orElse(0L),
                config.summary(isLogOnly(), trustedServers()));
    }

    /** Whom the server would refuse if it were closed. */
    public ToleratedClients tolerated() {
        var plaintext =
                tls.map(TlsServer::plaintextPeers)
                        .orElse(new PlaintextPeers.Seen(List.of(), Map.of(), 0));
        return new ToleratedClients(
                audit.tolerated().all(),
                plaintext.connected(),
                audit.tolerated().ageMillis(),
                plaintext.former(),
                plaintext.notedMillis());
    }

    /** Who signs with the previous password of a user. The first question may only begin the watch. */
    public OldPasswordClients oldPasswordClients(String user) {
        return oldPasswords.of(user, rules());
    }

    /** As whom the sender of an admitted request is known. */
    public Identity identity(Rights rights, InetAddress peer) {
        AccessRules now = rules();
        Sender sender = rights.sender();
        boolean isVerified = sender.secret() != null;
        boolean isSuper =
                sender.proof() == Proof.SERVER
                        || now.user(sender.name()).filter(User::isSuper).isPresent();
        return new Identity(
                mode(),
                isVerified ? sender.name() : "",
                isVerified && isSuper,
                config.isEnabled() && now.whiteAddresses().contains(IpAddress.of(peer)),
                isVerified && !rights.sight().isWhole(),
                sender.hasOldPassword());
    }

    private AccessMode mode() {
        if (!config.isEnabled()) {
            return AccessMode.OFF;
        }
        return isLogOnly() ? AccessMode.LOG_ONLY : AccessMode.ENFORCING;
    }

    // ---- for Rights

    /**
     * Refuses a sender who lacks a right, or only logs that.
     *
     * @param needs for the audit log
     * @param shownNeeds for the sender
     */
    void deny(Sender sender, int code, Permission permission, String needs, String shownNeeds) {
        boolean refuses =
                !tolerates(sender.address())
                        || (permission.isRestricted() && !admins.contains(sender.address()));
        audit.refused(refuses, sender.name(), sender.address(), code, "needs " + needs);
        if (refuses) {
            refusedClient.note(
                    sender.name(),
                    sender.address(),
                    code,
                    sender.isForwarded(),
                    "needs " + shownNeeds);
            throw Reason.NOT_AUTHORIZED.refusal("user '" + sender.name() + "' needs " + shownNeeds);
        }
    }

    /** Whether such a refusal has not been logged lately. If it has, this one is counted. */
    boolean isNews(Sender sender, int code, int subject) {
        return audit.isNews(sender.name(), sender.address(), code, subject);
    }

    void noteRead(Sender sender, int code, String topic) {
        audit.note("read", sender.name(), sender.address(), RequestCode.nameOf(code), topic);
    }

    boolean authorizes(int code) {
        return config.authorizes() && !contains(unruledCodes, code);
    }

    private boolean isLogOnly() {
        return isLogOnly.getAsBoolean();
    }

    /** Whether what would be refused to this address is only logged. */
    boolean tolerates(IpAddress from) {
        return isLogOnly() && config.tolerated().contains(from);
    }

    String cluster() {
        return cluster;
    }

    private static boolean contains(int[] sortedCodes, int code) {
        return Arrays.binarySearch(sortedCodes, code) >= 0;
    }

    /** Writes what is left of the audit log. */
    @Override
    public void close() {
        audit.close();
    }
}
