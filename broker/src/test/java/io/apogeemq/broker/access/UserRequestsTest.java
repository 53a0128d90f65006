package io.apogeemq.broker.access;

import static io.apogeemq.remoting.code.RequestCode.AUTH_CREATE_ACL;
import static io.apogeemq.remoting.code.RequestCode.AUTH_CREATE_USER;
import static io.apogeemq.remoting.code.RequestCode.AUTH_DELETE_USER;
import static io.apogeemq.remoting.code.RequestCode.AUTH_GET_ACL;
import static io.apogeemq.remoting.code.RequestCode.AUTH_GET_USER;
import static io.apogeemq.remoting.code.RequestCode.AUTH_LIST_ACL;
import static io.apogeemq.remoting.code.RequestCode.AUTH_UPDATE_USER;
import static io.apogeemq.remoting.code.RequestCode.DELETE_ACL_CONFIG;
import static io.apogeemq.remoting.code.RequestCode.EXPORT_USER;
import static io.apogeemq.remoting.code.RequestCode.GET_BROKER_CLUSTER_ACL_CONFIG;
import static io.apogeemq.remoting.code.RequestCode.GET_BROKER_RUNTIME_INFO;
import static io.apogeemq.remoting.code.RequestCode.SEND_MESSAGE_V2;
import static io.apogeemq.remoting.code.RequestCode.UPDATE_AND_CREATE_ACL_CONFIG;
import static io.apogeemq.remoting.code.RequestCode.UPDATE_GLOBAL_WHITE_ADDRS_CONFIG;
import static io.apogeemq.remoting.code.ResponseCode.ILLEGAL_OPERATION;
import static io.apogeemq.remoting.code.ResponseCode.INVALID_PARAMETER;
import static io.apogeemq.remoting.code.ResponseCode.NO_PERMISSION;
import static io.apogeemq.remoting.code.ResponseCode.SUCCESS;
import static io.apogeemq.remoting.code.ResponseCode.USER_NOT_EXIST;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.broker.BrokerFixture;
import io.apogeemq.broker.BrokerFixture.Answer;
import io.apogeemq.common.GateOnly;
import io.apogeemq.common.Live;
import io.apogeemq.common.access.Action;
import io.apogeemq.common.access.Credentials;
import io.apogeemq.common.access.Resource;
import io.apogeemq.common.access.Rule;
import io.apogeemq.common.config.ConfigException;
import io.apogeemq.remoting.access.RequestSignature;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.user.AclInfo;
import io.apogeemq.remoting.protocol.user.AclRequestHeader;
import io.apogeemq.remoting.protocol.user.DeleteAccountRequestHeader;
import io.apogeemq.remoting.protocol.user.PasswordComparison;
import io.apogeemq.remoting.protocol.user.UpdateWhiteAddressesRequestHeader;
import io.apogeemq.remoting.protocol.user.UserInfo;
import io.apogeemq.remoting.protocol.user.UserRequestHeader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Users on one broker, with access control on. */
@Live
class UserRequestsTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final Credentials ROOT = new Credentials("root", "hush-root");
    private static final Credentials ALICE = new Credentials("alice", "hush-alice");
    private static final String ON = "authorizationEnabled=true";
    private static final String INITIAL =
            "initAuthenticationUser={\"username\":\"root\",\"password\":\"hush-root\"}";
    private static final String ACCOUNTS =
            """
            accounts:
              - {accessKey: root, secretKey: hush-root, admin: true}
              - {accessKey: alice, secretKey: hush-alice, topicPerms: [orders=PUB]}
            """;

    @TempDir Path directory;

    private BrokerFixture broker;

    @AfterEach
    void stop() {
        if (broker != null) {
            broker.close();
            broker = null;
        }
    }

    @Test
    void usersOutliveARestartAndNoFileHasTheirPasswords() throws IOException {
        start(ON, INITIAL);
        createAlice();
        assertEquals(SUCCESS, change(AUTH_UPDATE_USER, "alice", "******", "Normal").code());
        assertEquals(SUCCESS, change(AUTH_UPDATE_USER, "root", "hush-later", "").code());

        broker.restart();

        assertEquals(SUCCESS, send(ALICE));
        assertEquals(NO_PERMISSION, send(ROOT));
        assertEquals(SUCCESS, send(new Credentials("root", "hush-later")));
        stop();
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                assertFalse(Files.readString(file, ISO_8859_1).contains("hush-"), file::toString);
            }
        }
    }

    @Test
    void aWrongKeyLocksUsersAndLosesNothing() throws IOException {
        Path keyFile = Files.writeString(directory.resolve("key"), "the first key of the group\n");
        String keyed = "passwordKeyFile=" + keyFile;
        start(ON, INITIAL);
        createAlice();
        String before = exportOfAlice();
        start(ON, INITIAL, keyed);
        await().atMost(PATIENCE).until(() -> !exportOfAlice().equals(before));

        Files.writeString(keyFile, "a key of another group\n");
        start(ON, INITIAL.replace("\"root\"", "\"rescue\""), keyed);
        var rescue = new Credentials("rescue", ROOT.secretKey());

        assertEquals(NO_PERMISSION, send(ALICE));
        assertTrue(
                WireJson.read(
                                call(rescue, AUTH_GET_USER, new UserRequestHeader("alice"), "")
                                        .body(),
                                UserInfo.class)
                        .isLocked());
        assertTrue(
                text(call(rescue, GET_BROKER_RUNTIME_INFO, CommandHeader.EMPTY, ""))
                        .contains("no key of this broker"));

        Files.writeString(keyFile, "a key of another group\nthe first key of the group\n");
        start(ON, keyed);
        assertEquals(SUCCESS, send(ALICE));
        assertEquals(SUCCESS, send(ROOT));
    }

    @Test
    void refusesBadChangesAndMakesNone() {
        start(ON, INITIAL);
        createAlice();
        List<Rule> many =
                IntStream.range(0, AclAdmin.MAX_RULES)
                        .mapToObj(i -> Rule.allow(Resource.parse("Topic:t" + i), Action.SUB))
                        .toList();
        String acl =
                "{\"policies\":[{\"entries\":[{\"resource\":\"%s\",\"actions\":[%s],\"decision\":\"%s\"}]}]}";

        assertEquals(ILLEGAL_OPERATION, change(AUTH_CREATE_USER, "alice", "other", "").code());
        assertEquals(INVALID_PARAMETER, change(AUTH_CREATE_USER, " ", "other", "").code());
        assertEquals(INVALID_PARAMETER, change(AUTH_CREATE_USER, "bob", "******", "").code());
        assertEquals(
                INVALID_PARAMETER, change(AUTH_CREATE_USER, "bob", "x".repeat(1025), "").code());
        assertEquals(INVALID_PARAMETER, change(AUTH_UPDATE_USER, "alice", "other", "Boss").code());
        assertEquals(USER_NOT_EXIST, change(AUTH_UPDATE_USER, "bob", "other", "").code());
        assertEquals(USER_NOT_EXIST, putAcl("bob", acl.formatted("*", "\"All\"", "Allow")));
        assertEquals(
                INVALID_PARAMETER, putAcl("alice", acl.formatted("orders", "\"Pub\"", "Deny")));
        assertEquals(INVALID_PARAMETER, putAcl("alice", acl.formatted("*", "", "Deny")));
        assertEquals(INVALID_PARAMETER, putAcl("alice", acl.formatted("*", "\"Pub\"", "Maybe")));
        assertEquals(INVALID_PARAMETER, putAcl("alice", "{"));
        assertEquals(INVALID_PARAMETER, putAcl("alice", json(AclInfo.of("alice", many).toJson())));
        assertEquals(
                NO_PERMISSION,
                call(ALICE, AUTH_DELETE_USER, new UserRequestHeader("root"), "").code());

        assertEquals(SUCCESS, send(ALICE));
        assertEquals(
                1,
                WireJson.read(call(ROOT, AUTH_GET_ACL, subject("alice"), "").body(), AclInfo.class)
                        .rules()
                        .size());
    }

    @Test
    void answersARuleForAllAddressesWithAnEmptyList() {
        start(ON, INITIAL);
        createAlice();
        String rules =
                """
                {"policies":[{"entries":[{"actions":["Pub"],"decision":"Allow","resource":"Topic:orders",\
                "sourceIps":[]}],"policyType":"Custom"}],"subject":"User:alice"}""";

        assertEquals(rules, text(call(ROOT, AUTH_GET_ACL, subject("alice"), "")));
        assertEquals(
                "[" + rules + "]",
                text(call(ROOT, RequestCode.AUTH_LIST_ACL, CommandHeader.EMPTY, "")));
        assertEquals(SUCCESS, putAcl("alice", rules));
        assertEquals(SUCCESS, send(ALICE));
        assertFalse(exportOfAlice().contains("sourceIps"), "stored users keep their size");
    }

    @Test
    void aRepeatedChangeSucceedsAndWritesNothing() {
        start(ON, INITIAL);
        createAlice();
        String end = logEnd();

        createAlice();
        assertEquals(SUCCESS, change(AUTH_UPDATE_USER, "alice", ALICE.secretKey(), "").code());
        assertEquals(SUCCESS, change(AUTH_DELETE_USER, "bob", "", "").code());
        assertEquals(
                ILLEGAL_OPERATION,
                change(AUTH_CREATE_USER, "alice", ALICE.secretKey(), "Super").code());

        assertEquals(end, logEnd());
    }

    /** Alice is the initial user only of the last start, as of another member of the group. */
    @Test
    void aFormerSuperUserStaysDeleted() {
        start(ON, INITIAL);
        assertEquals(SUCCESS, change(AUTH_CREATE_USER, "alice", "other", "Super").code());
        assertEquals(SUCCESS, change(AUTH_UPDATE_USER, "alice", "", "Normal").code());
        broker.restart();
        assertEquals(SUCCESS, change(AUTH_DELETE_USER, "alice", "", "").code());
        createAlice();
        assertEquals(SUCCESS, change(AUTH_DELETE_USER, "alice", "", "").code());

        start(ON, INITIAL.replace("root", "alice"));

        assertEquals(NO_PERMISSION, send(ALICE));
    }

    @Test
    void aFullTableStillTakesRevocations() throws IOException {
        String user = "{\"username\":\"u%d\",\"userType\":\"Normal\",\"enabled\":true}";
        List<String> users =
                IntStream.range(0, UserChanges.MAX_USERS).mapToObj(user::formatted).toList();
        Files.createDirectories(usersFile().getParent());
        Files.writeString(usersFile(), "{\"users\":" + users + "}");
        start(ON, INITIAL);

        assertTrue(
                change(AUTH_CREATE_USER, "bob", "other", "")
                        .remark()
                        .contains("at most 10000 users"));
        assertEquals(
                SUCCESS,
                call(
                                ROOT,
                                AUTH_UPDATE_USER,
                                new UserRequestHeader("u1"),
                                "{\"userStatus\":\"disable\"}")
                        .code());
        assertEquals(SUCCESS, change(AUTH_DELETE_USER, "u2", "", "").code());
    }

    @Test
    @GateOnly
    void rulesFillTheTableOnlyAsFarAsOneAnswerListsThem() {
        start(ON, INITIAL);
        List<Rule> large =
                IntStream.range(0, AclAdmin.MAX_RULES)
                        .mapToObj(i -> Resource.parse("Topic:" + "t".repeat(250) + i))
                        .map(topic -> Rule.allow(topic, Action.SUB))
                        .toList();
        int users = 0;
        int code;
        do {
            String name = "u" + users++;
            assertEquals(SUCCESS, change(AUTH_CREATE_USER, name, "other", "").code());
            code = putAcl(name, json(AclInfo.of(name, large).toJson()));
        } while (code == SUCCESS && users < 40);

        assertEquals(ILLEGAL_OPERATION, code);
        String last = "u" + (users - 1);
        for (int from = 0, count = 512; count > 0; count /= 2) { // to the brim
            var some = large.subList(from, Math.min(large.size(), from + count));
            from += putAcl(last, json(AclInfo.of(last, some).toJson())) == SUCCESS ? count : 0;
            from = Math.min(from, large.size() - 1);
        }
        broker.restart();
        String all = text(call(ROOT, AUTH_LIST_ACL, CommandHeader.EMPTY, ""));
        int listed = all.replace(",\"sourceIps\":[]", "").length(); // only answers have these
        assertTrue(listed > 7 << 20 && listed <= UserChanges.MAX_TABLE_BYTES, "" + listed);
        assertEquals(SUCCESS, change(AUTH_UPDATE_USER, "u0", "x".repeat(1024), "").code());
        assertEquals(SUCCESS, change(AUTH_DELETE_USER, "u1", "", "").code());
        var half = AclInfo.of("root", large.subList(0, 500));
        assertEquals(SUCCESS, putAcl("root", json(half.toJson())));
    }

    @Test
    void followsItsAclFileAndKeepsTheRulesOfABrokenOne() throws IOException {
        Path file = Files.writeString(directory.resolve("plain_acl.yml"), ACCOUNTS);
        start("aclEnable=true", "plainAclFile=" + file);
        assertEquals(SUCCESS, send(ALICE));

        Files.writeString(file, ACCOUNTS.replace("=PUB", ""));
        await().atMost(PATIENCE)
                .until(
                        () ->
                                text(call(ROOT, GET_BROKER_RUNTIME_INFO, CommandHeader.EMPTY, ""))
                                        .contains("plain_acl.yml:3: "));
        assertEquals(SUCCESS, send(ALICE));

        Files.writeString(file, ACCOUNTS.replace("=PUB", "=DENY"));
        await().atMost(PATIENCE).until(() -> send(ALICE) == NO_PERMISSION);
    }

    @Test
    void aBrokenFileOrAShortKeyStopsTheStart() throws IOException {
        Path file = Files.writeString(directory.resolve("plain_acl.yml"), "accounts: [x]");

        var badAcl =
                assertThrows(
                        ConfigException.class,
                        () -> sourcesOf("aclEnable=true", "plainAclFile=" + file));
        var badKey =
                assertThrows(ConfigException.class, () -> sourcesOf("passwordKeyFile=" + file));

        assertTrue(badAcl.getMessage().contains(file + ":1: "), badAcl.getMessage());
        assertTrue(badKey.getMessage().contains("at least 16 characters"), badKey.getMessage());
    }

    @Test
    void theToolsOfRocketMq4EditTheFileAndNoOther() throws IOException {
        Path file = Files.writeString(directory.resolve("plain_acl.yml"), ACCOUNTS);
        Path other = Files.writeString(directory.resolve("other.yml"), "");
        start("aclEnable=true", "plainAclFile=" + file);
        CommandHeader deny =
                out -> {
                    out.put("accessKey", "alice");
                    out.put("topicPerms", "orders=DENY");
                };

        assertEquals(SUCCESS, call(ROOT, UPDATE_AND_CREATE_ACL_CONFIG, deny, "").code());
        assertEquals(NO_PERMISSION, send(ALICE));
        assertTrue(Files.readString(file).contains("hush-alice"));
        String listed = text(call(ROOT, GET_BROKER_CLUSTER_ACL_CONFIG, CommandHeader.EMPTY, ""));
        assertTrue(listed.contains("orders=DENY") && !listed.contains("hush"), listed);
        var elsewhere = new UpdateWhiteAddressesRequestHeader("*", other.toString());
        assertEquals(
                ILLEGAL_OPERATION,
                call(ROOT, UPDATE_GLOBAL_WHITE_ADDRS_CONFIG, elsewhere, "").code());
        assertEquals(
                SUCCESS,
                call(ROOT, DELETE_ACL_CONFIG, new DeleteAccountRequestHeader("alice"), "").code());
        assertFalse(Files.readString(file).contains("alice"));
        assertTrue(change(AUTH_CREATE_USER, "bob", "other", "").remark().contains("no key"));
    }

    @Test
    void aDeletionOverrulesTheFile() throws IOException {
        Path file = Files.writeString(directory.resolve("plain_acl.yml"), ACCOUNTS);
        start("aclEnable=true", "plainAclFile=" + file);
        assertTrue(
                change(AUTH_UPDATE_USER, "alice", "", "Super")
                        .remark()
                        .contains("change it in that file"));

        assertEquals(SUCCESS, change(AUTH_DELETE_USER, "alice", "", "").code());
        broker.restart();

        assertEquals(NO_PERMISSION, send(ALICE));
    }

    @Test
    void migratedAccountsOutliveTheirFile() throws IOException {
        Path file =
                Files.writeString(
                        directory.resolve("plain_acl.yml"),
                        ACCOUNTS + "globalWhiteRemoteAddresses: ['*']");
        start(ON, INITIAL, "migrateAuthFromV1Enabled=true", "plainAclFile=" + file);
        assertEquals(NO_PERMISSION, send(new Credentials("alice", "wrong")));

        assertEquals(SUCCESS, change(AUTH_UPDATE_USER, "root", "", "Super").code());
        Files.delete(file);
        broker.restart();

        assertEquals(SUCCESS, send(ALICE));
    }

    private void start(String... settings) {
        stop();
        broker = new BrokerFixture(directory, settings);
    }

    private UserSources sourcesOf(String... settings) {
        return new UserSources(BrokerFixture.config(directory, settings).values());
    }

    @Test
    void aComparisonOfPasswordsTakesOnlyASuperUserAndAPointOfTheCurve() {
        start(ON, INITIAL);
        createAlice();
        String zero = Base64.getEncoder().encodeToString(new byte[32]);

        for (String other : List.of("no base64", "AAAA", zero)) {
            String body = WireJson.text(new PasswordComparison(List.of("alice"), "", other));
            assertEquals(
                    ResponseCode.INVALID_PARAMETER,
                    call(ROOT, RequestCode.COMPARE_PASSWORDS, CommandHeader.EMPTY, body).code());
        }
        assertEquals(
                ResponseCode.NO_PERMISSION,
                call(ALICE, RequestCode.COMPARE_PASSWORDS, CommandHeader.EMPTY, "{}").code());
    }

    private void createAlice() {
        assertEquals(SUCCESS, change(AUTH_CREATE_USER, "alice", ALICE.secretKey(), "").code());
        var acl =
                AclInfo.of(
                        "alice", List.of(Rule.allow(Resource.parse("Topic:orders"), Action.PUB)));
        assertEquals(SUCCESS, putAcl("alice", json(acl.toJson())));
    }

    private String exportOfAlice() {
        Answer export = call(ROOT, EXPORT_USER, new UserRequestHeader("alice"), "");
        assertTrue(export.code() == SUCCESS && !text(export).contains("hush-"), text(export));
        return text(export);
    }

    private String logEnd() {
        String status = text(call(ROOT, GET_BROKER_RUNTIME_INFO, CommandHeader.EMPTY, ""));
        return Pattern.compile("\"commitLogMaxOffset\":\"\\d+")
                .matcher(status)
                .results()
                .findFirst()
                .orElseThrow()
                .group();
    }

    private Path usersFile() {
        return BrokerFixture.config(directory).configDir().resolve("users.json");
    }

    private Answer change(int code, String name, String password, String type) {
        return call(
                ROOT,
                code,
                new UserRequestHeader(name),
                json(UserInfo.of(name, password, type, "").toJson()));
    }

    private int putAcl(String name, String body) {
        return call(ROOT, AUTH_CREATE_ACL, subject(name), body).code();
    }

    private static CommandHeader subject(String name) {
        return new AclRequestHeader("User:" + name, "", "");
    }

    private int send(Credentials as) {
        return call(as, SEND_MESSAGE_V2, BrokerFixture.sendHeader("orders", 0).asV2(""), "hello")
                .code();
    }

    private Answer call(Credentials as, int code, CommandHeader header, String body) {
        return broker.call(
                RequestSignature.sign(
                        RemotingCommand.request(code, header, body.getBytes(UTF_8)), as));
    }

    private static String text(Answer answer) {
        return json(answer.body());
    }

    private static String json(byte[] bytes) {
        return new String(bytes, UTF_8);
    }
}
