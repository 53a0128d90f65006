package io.apogeemq.remoting.access;

import static io.apogeemq.common.access.Action.DELETE;
import static io.apogeemq.common.access.Action.PUB;
import static io.apogeemq.common.access.Action.SUB;
import static io.apogeemq.common.access.Credentials.NONE;
import static io.apogeemq.remoting.access.GuardedServer.on;
import static io.apogeemq.remoting.code.RequestCode.DELETE_TOPIC_IN_BROKER;
import static io.apogeemq.remoting.code.RequestCode.GET_ACCESS_STATE;
import static io.apogeemq.remoting.code.RequestCode.GET_ROUTEINFO_BY_TOPIC;
import static io.apogeemq.remoting.code.RequestCode.PULL_MESSAGE;
import static io.apogeemq.remoting.code.RequestCode.REGISTER_BROKER;
import static io.apogeemq.remoting.code.RequestCode.SEND_MESSAGE;
import static io.apogeemq.remoting.code.RequestCode.WHO_AM_I;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.Live;
import io.apogeemq.common.access.AddressSet;
import io.apogeemq.common.access.Credentials;
import io.apogeemq.common.access.Decision;
import io.apogeemq.common.access.IpAddress;
import io.apogeemq.common.access.PolicyType;
import io.apogeemq.common.access.Resource;
import io.apogeemq.common.access.Rule;
import io.apogeemq.common.access.Secret;
import io.apogeemq.common.access.User;
import io.apogeemq.common.access.UserType;
import io.apogeemq.remoting.access.GuardedServer.Answer;
import io.apogeemq.remoting.client.Caller;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.Forwarded;
import io.apogeemq.remoting.protocol.guard.AccessMode;
import io.apogeemq.remoting.protocol.guard.AccessState;
import io.apogeemq.remoting.protocol.guard.Identity;
import java.net.InetAddress;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Live
class GuardTest {
    private static final String ON = "authorizationEnabled=true";
    private static final String INNER =
            "innerClientAuthenticationCredentials={\"accessKey\":\"inner\",\"secretKey\":\"of-servers\"}";
    private static final String FAR_ADMINS = "adminAddresses=10.0.0.0/8";
    static final String TODAY = "20300506T070809Z";

    private static final Credentials SERVER = new Credentials("inner", "of-servers");
    private static final Credentials ALICE = new Credentials("alice", "of-alice");
    private static final Credentials ROOT = new Credentials("root", "of-root");
    private static final Rule[] RULES = {
        Rule.allow(Resource.parse("Topic:orders*"), PUB, SUB, DELETE),
        Rule.allow(Resource.parse("Group:billing"), SUB)
    };

    private GuardedServer server;

    @AfterEach
    void stop() {
        server.close();
    }

    private void start(String... settings) {
        server = new GuardedServer(settings);
        server.know("", alice(RULES), User.superUser("root", Secret.of("of-root")));
    }

    private static User alice(Rule... rules) {
        return User.normal("alice", Secret.of("of-alice"), rules);
    }

    private static User alice(boolean isEnabled, String whiteAddresses, String... secrets) {
        return new User(
                "alice",
                List.of(secrets).stream().map(Secret::of).toList(),
                UserType.NORMAL,
                isEnabled,
                List.of(RULES),
                AddressSet.parse(whiteAddresses));
    }

    @Test
    void switchedOffThisMachineMayDoEverything() {
        start();

        assertPasses(server.call(NONE, DELETE_TOPIC_IN_BROKER, "orders"));
        assertPasses(server.call(NONE, SEND_MESSAGE, "orders"));

        assertSame(Rights.ALL, server.lastRights);
        assertEquals(List.of(), server.auditLines());
    }

    @Test
    void adminAddressesLimitChangesAndServersButCostClientsNothing() {
        start(FAR_ADMINS);

        assertPasses(server.call(NONE, SEND_MESSAGE, "orders"));
        assertSame(Rights.ALL, server.lastRights);
        assertForbidden("adminAddresses", server.call(NONE, DELETE_TOPIC_IN_BROKER, "orders"));
        assertForbidden("127.0.0.1", server.call(ROOT, REGISTER_BROKER, ""));
        assertFalse(server.guard.admitsServer(InetAddress.getLoopbackAddress(), "replication"));
    }

    @ParameterizedTest
    @CsvSource({
        "auditLogEnabled=false, 10.201.7.7, true",
        "auditLogEnabled=false, 203.0.113.7, false",
        "adminAddresses=, 203.0.113.7, false",
        "clientAddresses=*, 203.0.113.7, false",
        "adminAddresses=203.0.113.7, 203.0.113.7, true",
        "servePrivateNetworks=false, 10.201.7.7, false"
    })
    void switchedOffTheLogGoesOnlyToServedAdminAddresses(
            String setting, String slave, boolean isAdmitted) {
        start(setting);

        assertEquals(
                isAdmitted,
                server.guard.admitsServer(IpAddress.parse(slave).toInetAddress(), "the log"));
    }

    @Test
    void takesChangesFromAnAdminAddressUnlessTheGatewayForwardsThem() {
        start("adminAddresses=127.0.0.1");

        assertPasses(server.call(NONE, DELETE_TOPIC_IN_BROKER, "orders"));
        assertTrue(server.guard.admitsServer(InetAddress.getLoopbackAddress(), "replication"));
        var client = new Forwarded("127.0.0.1", "", "", "");
        assertForbidden(
                "gateway", server.call(NONE, DELETE_TOPIC_IN_BROKER, client.around(on("orders"))));
    }

    @Test
    void aUserMayDoWhatItsRulesAllow() {
        start(ON, FAR_ADMINS);

        assertPasses(server.call(ALICE, SEND_MESSAGE, "orders"));
        assertPasses(server.call(ALICE, PULL_MESSAGE, "orders"));
        assertPasses(server.call(ALICE, DELETE_TOPIC_IN_BROKER, "orders"));
        assertForbidden(
                "user 'alice' needs Pub on topic 'wages'",
                server.call(ALICE, SEND_MESSAGE, "wages"));
        assertForbidden("Pub on all topics", server.call(ALICE, SEND_MESSAGE, CommandHeader.EMPTY));
        assertForbidden("server", server.call(ALICE, REGISTER_BROKER, ""));
        assertEquals(3, server.handled.get());
    }

    @Test
    void anUnknownUserADisabledOneAndAWrongSecretLookAlike() {
        start(ON);
        Answer wrong = server.call(new Credentials("alice", "guess"), SEND_MESSAGE, "orders");
        Answer unknown = server.call(new Credentials("nobody", "guess"), SEND_MESSAGE, "orders");
        server.know("", alice(false, "", "of-alice"));
        Answer disabled = server.call(ALICE, SEND_MESSAGE, "orders");

        assertStranger("secret key is wrong", wrong);
        assertEquals(wrong.remark(), unknown.remark());
        assertEquals(wrong.remark(), disabled.remark());
        assertStranger("not signed", server.call(NONE, SEND_MESSAGE, "orders"));
        assertStranger(
                "wrong",
                server.call(new Credentials("nobody", "only takes time"), SEND_MESSAGE, "orders"));
        assertPasses(
                server.call(new Credentials("nobody", "guess"), GET_ROUTEINFO_BY_TOPIC, "orders"));
    }

    @Test
    void withoutAuthorizationAUserMayDoAllButActAsAServer() {
        start("authenticationEnabled=true");

        assertPasses(server.call(ALICE, DELETE_TOPIC_IN_BROKER, "wages"));
        assertForbidden("server", server.call(ALICE, REGISTER_BROKER, ""));
        assertStranger("not signed", server.call(NONE, SEND_MESSAGE, "wages"));
    }

    @Test
    void retriesBelongToTheirGroupAndInternalTopicsToSuperUsers() {
        start(ON);
        server.know(
                "",
                alice(
                        Rule.allow(Resource.parse("Topic:*"), PUB, SUB),
                        Rule.deny(Resource.parse("Topic:wages"), SUB),
                        RULES[1]),
                User.superUser("root", Secret.of("of-root")));

        assertPasses(server.call(ALICE, SEND_MESSAGE, "%RETRY%billing"));
        assertPasses(server.call(ALICE, PULL_MESSAGE, "%RETRY%billing+orders"));
        assertForbidden(
                "Sub on group 'payroll'", server.call(ALICE, SEND_MESSAGE, "%RETRY%payroll"));
        assertForbidden("Sub", server.call(ALICE, PULL_MESSAGE, "%RETRY%billing+wages"));
        for (String topic :
                List.of(
                        "SCHEDULE_TOPIC_XXXX",
                        "RMQ_SYS_TRANS_HALF_TOPIC",
                        "rmq_sys_wheel_timer",
                        "rmq_sys_BROKER_STATE")) {
            assertForbidden("super user", server.call(ALICE, PULL_MESSAGE, topic));
            assertPasses(server.call(ROOT, PULL_MESSAGE, topic));
        }
        assertPasses(server.call(ALICE, SEND_MESSAGE, "RMQ_SYS_TRACE_TOPIC"));
    }

    @Test
    void bothSecretsOfARotationAreValidAndKeptRightsEndWithTheirs() {
        start(ON);
        assertPasses(server.call(ALICE, PULL_MESSAGE, "orders"));
        Rights kept = server.lastRights;

        server.know("", alice(true, "", "newer", "of-alice"));
        assertPasses(server.call(ALICE, PULL_MESSAGE, "orders"));
        assertPasses(server.call(new Credentials("alice", "newer"), PULL_MESSAGE, "orders"));
        assertFalse(kept.isRevoked());

        server.know("", alice(true, "", "newer"));
        assertStranger("wrong", server.call(ALICE, PULL_MESSAGE, "orders"));
        assertTrue(kept.isRevoked());
        assertThrows(RequestRefused.class, () -> kept.requireConsuming("billing", "orders"));
    }

    @Test
    void serversSignWithEitherInnerCredentials() {
        start(
                ON,
                INNER,
                "innerClientSecondCredentials={\"accessKey\":\"inner\",\"secretKey\":\"next\"}");

        assertPasses(server.call(SERVER, REGISTER_BROKER, ""));
        assertPasses(server.call(new Credentials("inner", "next"), REGISTER_BROKER, ""));
        assertPasses(server.call(ROOT, REGISTER_BROKER, ""));
        assertStranger(
                "wrong", server.call(new Credentials("inner", "third"), REGISTER_BROKER, ""));
        assertFalse(server.guard.admitsServer(InetAddress.getLoopbackAddress(), "replication"));
    }

    @Test
    void aTrustedAddressOpensOnlyTheRequestsOfServers() {
        start(ON, "trustedServerAddresses=127.0.0.1");

        assertPasses(server.call(NONE, REGISTER_BROKER, ""));
        assertTrue(server.guard.admitsServer(InetAddress.getLoopbackAddress(), "replication"));
        assertForbidden("to be a server", server.call(ALICE, REGISTER_BROKER, ""));
        assertStranger("not signed", server.call(NONE, SEND_MESSAGE, "orders"));
        assertStranger("not signed", server.call(NONE, DELETE_TOPIC_IN_BROKER, "orders"));
    }

    @Test
    void whiteAddressesNeedNoSignature() {
        start("aclEnable=true");
        Credentials unsure = new Credentials("alice", "guess");

        server.know("127.0.0.*");
        assertPasses(server.call(NONE, DELETE_TOPIC_IN_BROKER, "wages"));
        assertEquals(
                new Identity(AccessMode.ENFORCING, "", false, true, false, false), whoIs(unsure));

        server.know("", alice(true, "127.0.0.1", "of-alice"));
        assertPasses(server.call(unsure, SEND_MESSAGE, "orders"));
        assertForbidden("wages", server.call(unsure, SEND_MESSAGE, "wages"));
        assertEquals(
                new Identity(AccessMode.ENFORCING, "", false, false, false, false), whoIs(unsure));
    }

    @Test
    void whitelistsSkipTheSignatureOrTheRules() {
        start(ON, FAR_ADMINS, "authenticationWhitelist=10,215", "authorizationWhitelist=10,11,215");

        assertPasses(server.call(NONE, SEND_MESSAGE, "wages"));
        assertPasses(server.call(ALICE, PULL_MESSAGE, "wages"));
        assertStranger("not signed", server.call(NONE, PULL_MESSAGE, "wages"));
        assertForbidden("adminAddresses", server.call(NONE, DELETE_TOPIC_IN_BROKER, "wages"));
    }

    @Test
    void logOnlyModeRefusesNoClientButOpensNoAdministration() {
        start(ON, FAR_ADMINS);
        server.isLogOnly = true;

        assertPasses(server.call(NONE, SEND_MESSAGE, "orders"));
        assertPasses(server.call(ALICE, SEND_MESSAGE, "wages"));
        assertPasses(server.call(ALICE, SEND_MESSAGE, "wages"));
        assertPasses(server.call(ALICE, SEND_MESSAGE, "orders"));
        assertForbidden("adminAddresses", server.call(NONE, DELETE_TOPIC_IN_BROKER, "orders"));
        assertForbidden("wages", server.call(ALICE, DELETE_TOPIC_IN_BROKER, "wages"));
        server.isLogOnly = false;
        assertForbidden("wages", server.call(ALICE, SEND_MESSAGE, "wages"));

        assertEquals(
                List.of("would-refuse ", "would-refuse alice", "refused alice"),
                server.audited().stream()
                        .filter(line -> line.requireString("request").equals("SEND_MESSAGE"))
                        .map(line -> line.requireString("event") + " " + line.requireString("user"))
                        .toList());
    }

    @Test
    void logOnlyModeServesOnlyTheClientAddressesIfAnyAreNamed() {
        start(ON, "clientAddresses=10.1.0.0/16", "servePrivateNetworks=false");
        server.isLogOnly = true;

        assertTrue(server.guard.tolerates(IpAddress.parse("10.1.2.3")));
        assertFalse(server.guard.tolerates(IpAddress.parse("10.2.2.3")));
    }

    @Test
    void aLockdownEndsTheTrustInServerAddresses() {
        start(ON, "trustedServerAddresses=127.0.0.1");
        assertPasses(server.call(NONE, REGISTER_BROKER, "orders"));

        server.loops.lockdown().add(AccessKeys.TRUSTED_SERVER_ADDRESSES, "");

        assertEquals(
                ResponseCode.NO_PERMISSION, server.call(NONE, REGISTER_BROKER, "orders").code());
        assertEquals(List.of(), server.guard.state("").trustedServerAddresses());
    }

    @Test
    void aStrangerKeepsNothingWhenLogOnlyModeEnds() {
        start(ON);
        server.isLogOnly = true;
        assertPasses(server.call(NONE, PULL_MESSAGE, "wages"));
        Rights kept = server.lastRights; // as by a waiting pull, or a member of a group
        assertTrue(kept.mayJoin("billing") && kept.mayUse("wages", Rights.PUB));

        server.isLogOnly = false;

        assertTrue(kept.isRevoked());
        assertFalse(kept.mayJoin("billing") || kept.mayUse("wages", Rights.PUB));
        assertThrows(RequestRefused.class, () -> kept.requireConsuming("billing", "wages"));
    }

    @Test
    void aForwardedRequestHasTheRightsAndTheAddressOfItsClient() throws GeneralSecurityException {
        start(ON, INNER, "trustedServerAddresses=127.0.0.1");
        var fromOffice =
                new Rule(
                        PolicyType.CUSTOM,
                        Resource.parse("Topic:orders"),
                        Set.of(PUB, DELETE),
                        AddressSet.parse("10.1.0.0/16"),
                        Decision.ALLOW);
        server.know("127.0.0.1", alice(fromOffice));
        Forwarded office = sdk("10.1.2.3", "of-alice", TODAY);

        assertPasses(forward(SERVER, office, "orders"));
        assertForbidden("wages", forward(SERVER, office, "wages"));
        assertForbidden("orders", forward(SERVER, sdk("10.9.9.9", "of-alice", TODAY), "orders"));
        assertStranger("wrong", forward(SERVER, sdk("10.1.2.3", "guess", TODAY), "orders"));
        assertStranger(
                "not signed", forward(SERVER, new Forwarded("10.1.2.3", "", "", ""), "orders"));
        assertStranger(
                "hours",
                forward(SERVER, sdk("10.1.2.3", "of-alice", "20300501T070809Z"), "orders"));
        assertStranger("gateway", forward(NONE, office, "orders"));
        assertStranger("gateway", forward(ALICE, office, "orders"));
        assertForbidden(
                "gateway",
                server.call(SERVER, DELETE_TOPIC_IN_BROKER, office.around(on("orders"))));
    }

    @Test
    void aGatewayInThisProcessNeedNotSignAndStillHasNoRightsOfItsOwn()
            throws GeneralSecurityException {
        start(ON, INNER);
        server.know(
                "",
                alice(
                        new Rule(
                                PolicyType.CUSTOM,
                                Resource.parse("Topic:orders"),
                                Set.of(PUB),
                                AddressSet.parse("10.1.0.0/16"),
                                Decision.ALLOW)));
        Forwarded office = sdk("10.1.2.3", "of-alice", TODAY);
        Caller gateway = server.connectInProcess(SERVER);

        assertPasses(unsigned(gateway, office));
        assertForbidden("orders", unsigned(gateway, sdk("10.9.9.9", "of-alice", TODAY)));
        assertStranger(
                "not signed", server.callAsync(gateway, NONE, REGISTER_BROKER, on("")).join());
        server.know("", alice(false, "", "of-alice"));
        assertStranger("disabled", unsigned(gateway, office));
    }

    @Test
    void onlyTheInnerCredentialsFromThisProcessReplaceASignature() throws GeneralSecurityException {
        start(ON, INNER);
        Forwarded client = sdk("10.1.2.3", "of-alice", TODAY);
        Caller socket = server.connect();

        assertFalse(server.show(socket, SERVER));
        assertStranger("gateway", unsigned(socket, client));
        for (Credentials shown : List.of(NONE, ROOT, new Credentials("inner", "guess"))) {
            assertStranger("gateway", unsigned(server.connectInProcess(shown), client));
        }
    }

    private Answer unsigned(Caller gateway, Forwarded client) {
        return server.callAsync(gateway, NONE, SEND_MESSAGE, client.around(on("orders"))).join();
    }

    private Answer forward(Credentials gateway, Forwarded client, String topic) {
        return server.call(gateway, SEND_MESSAGE, client.around(on(topic)));
    }

    static Forwarded sdk(String address, String secret, String date)
            throws GeneralSecurityException {
        Mac mac = Mac.getInstance("HmacSHA1");
        mac.init(new SecretKeySpec(secret.getBytes(UTF_8), "HmacSHA1"));
        return new Forwarded(
                address,
                "alice",
                date,
                HexFormat.of().formatHex(mac.doFinal(date.getBytes(UTF_8))));
    }

    @Test
    void tellsWhoAsksAndWhatIsOpen() {
        start(ON, INNER, FAR_ADMINS);

        assertEquals(
                new Identity(AccessMode.ENFORCING, "", false, false, false, false), whoIs(NONE));
        assertEquals(
                new Identity(AccessMode.ENFORCING, "alice", false, false, true, false),
                whoIs(ALICE));
        assertEquals(
                new Identity(AccessMode.ENFORCING, "root", true, false, false, false), whoIs(ROOT));
        assertStranger("wrong", server.call(new Credentials("root", "guess"), WHO_AM_I, ""));
        server.isLogOnly = true;
        assertEquals(
                new Identity(AccessMode.LOG_ONLY, "", false, false, false, false),
                whoIs(new Credentials("root", "guess")));
        byte[] body = server.call(ROOT, GET_ACCESS_STATE, "").body();
        AccessState state = WireJson.read(body, AccessState.class);
        assertEquals(List.of("10.0.0.0/8"), state.adminAddresses());
        assertEquals(2, state.refusals());
        assertTrue(state.summary().startsWith("access control only logs"), state.summary());
        assertFalse(new String(body, UTF_8).contains("of-servers"));
    }

    private Identity whoIs(Credentials as) {
        return WireJson.read(server.call(as, WHO_AM_I, CommandHeader.EMPTY).body(), Identity.class);
    }

    @Test
    void aChangeIsOneLineOfJsonWhateverItNames() {
        start(ON);
        String topic = "orders\"}\n{\"event\":\"forged";

        assertPasses(server.call(ALICE, SEND_MESSAGE, "orders"));
        assertPasses(server.call(ALICE, DELETE_TOPIC_IN_BROKER, topic));

        List<JsonObject> lines = server.audited();
        assertEquals(1, lines.size());
        assertFalse(server.auditLines().get(0).contains("\n"));
        assertEquals(
                List.of(
                        "2030-05-06T07:08:09Z",
                        "s1",
                        "change",
                        "alice",
                        "127.0.0.1",
                        "DELETE_TOPIC_IN_BROKER",
                        "SUCCESS"),
                List.of("time", "server", "event", "user", "address", "request", "result").stream()
                        .map(lines.get(0)::requireString)
                        .toList());
        assertEquals(Map.of("topic", topic), lines.get(0).requireObject("details").toTexts());
    }

    @Test
    void aChangeThatItsHandlerRefusesOrFailsIsLoggedOnceAMinute() {
        start(ON);

        for (int result : List.of(ResponseCode.NO_PERMISSION, ResponseCode.SYSTEM_ERROR)) {
            server.result = result;
            for (int i = 0; i < 3; i++) {
                assertEquals(result, server.call(ALICE, DELETE_TOPIC_IN_BROKER, "orders").code());
            }
        }

        assertEquals(
                List.of("refused", "change"),
                server.audited().stream().map(line -> line.requireString("event")).toList());
    }

    @Test
    void thousandsOfWrongPasswordsTakeTwoLinesAndStopNobodyElse() {
        start(ON);
        assertPasses(server.call(ALICE, SEND_MESSAGE, "orders"));

        for (int round = 0; round < 2; round++) {
            List<CompletableFuture<Answer>> guesses = new ArrayList<>();
            for (int i = 0; i < 2500; i++) {
                var guess = new Credentials(i % 2 == 0 ? "alice" : "user" + round + i, "guess" + i);
                guesses.add(server.callAsync(guess, SEND_MESSAGE, on("orders")));
            }
            assertPasses(server.call(ALICE, SEND_MESSAGE, "orders"));
            guesses.forEach(guess -> assertTrue(guess.join().remark().contains("wrong")));
        }
        long checked = server.guard.refusals();
        server.nanos = Duration.ofMinutes(1).toNanos();
        assertStranger("not signed", server.call(NONE, SEND_MESSAGE, "orders"));

        assertEquals(3, server.handled.get());
        assertEquals(
                List.of(0L, 0L, checked - 2),
                server.audited().stream().map(line -> line.requireLong("unlogged")).toList());
        assertFalse(server.auditLines().toString().contains("guess"));
    }

    @Test
    void differentRefusalsAreLimitedTooAndCrowdOutNoChange() {
        start(ON);

        for (int i = 0; i < 2 * RecentRefusals.LINES_A_MINUTE; i++) {
            assertForbidden("wages", server.call(ALICE, SEND_MESSAGE, "wages" + i));
        }
        assertPasses(server.call(ALICE, DELETE_TOPIC_IN_BROKER, "orders"));

        List<JsonObject> lines = server.audited();
        assertEquals(RecentRefusals.LINES_A_MINUTE + 1, lines.size());
        assertEquals("change", lines.get(lines.size() - 1).requireString("event"));
    }

    private static void assertPasses(Answer answer) {
        assertEquals(ResponseCode.SUCCESS, answer.code(), answer.remark());
    }

    private static void assertStranger(String words, Answer answer) {
        assertRefused(Guard.NOT_AUTHENTICATED, words, answer);
    }

    private static void assertForbidden(String words, Answer answer) {
        assertRefused(Guard.NOT_AUTHORIZED, words, answer);
    }

    private static void assertRefused(String beginning, String words, Answer answer) {
        assertEquals(ResponseCode.NO_PERMISSION, answer.code(), answer.remark());
        assertTrue(
                answer.remark().startsWith(beginning) && answer.remark().contains(words),
                answer.remark());
    }
}
