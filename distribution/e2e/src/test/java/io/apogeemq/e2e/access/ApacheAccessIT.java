package io.apogeemq.e2e.access;

import static io.apogeemq.e2e.access.Settings.ADMIN;
import static io.apogeemq.e2e.access.Settings.APP;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.common.GateOnly;
import io.apogeemq.common.access.Action;
import io.apogeemq.common.access.Credentials;
import io.apogeemq.common.access.Resource;
import io.apogeemq.common.access.Rule;
import io.apogeemq.common.access.Secret;
import io.apogeemq.common.access.UserType;
import io.apogeemq.e2e.Install;
import io.apogeemq.e2e.Nightly;
import io.apogeemq.e2e.Peer;
import io.apogeemq.e2e.PeerProcess;
import io.apogeemq.remoting.command.SerializeType;
import io.apogeemq.remoting.tls.ClientTls;
import io.apogeemq.remoting.tls.TestAuthority;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Apache's clients and mqadmin, unchanged, at our servers with access control. */
@ParameterizedClass
@MethodSource("setups")
@GateOnly
class ApacheAccessIT {
    private static final Path FOLDER = Install.folderFor(ApacheAccessIT.class);
    private static final Credentials WRONG = new Credentials(APP.accessKey(), "not-the-secret");
    private static final Credentials POWERLESS =
            new Credentials("powerless", "secret-of-the-powerless");

    private static final Credentials NARROW = new Credentials("narrow", "secret-of-the-narrow");

    private static SecuredCluster cluster;
    private static Settings secured;
    private static PeerProcess witness;

    /** Where the broker has its users from. */
    enum Model {
        USERS,
        PLAIN_ACL
    }

    record Setup(Peer peer, SerializeType encoding, boolean hasTls, Model model) {}

    @Parameter Setup setup;

    /** The default build has each value of each dimension once, the nightly one each pair of values. */
    static List<Setup> setups() {
        if (!Nightly.IS_ON) {
            return List.of(
                    new Setup(Peer.ROCKETMQ_5, SerializeType.ROCKETMQ, false, Model.USERS),
                    new Setup(Peer.ROCKETMQ_4, SerializeType.JSON, true, Model.PLAIN_ACL));
        }
        List<Setup> all = new ArrayList<>();
        for (Peer peer : List.of(Peer.ROCKETMQ_5, Peer.ROCKETMQ_4)) {
            for (SerializeType encoding : SerializeType.values()) {
                boolean isJson = encoding == SerializeType.JSON;
                all.add(new Setup(peer, encoding, isJson, Model.PLAIN_ACL));
                all.add(new Setup(peer, encoding, !isJson, Model.USERS));
            }
        }
        return all;
    }

    static List<String> scenarios() {
        return Nightly.IS_ON
                ? List.of(
                        "send-sync",
                        "send-oneway",
                        "send-batch",
                        "push-orderly",
                        "lite-subscribe",
                        "request-reply",
                        "transactions",
                        "retry-dead",
                        "query-key",
                        "query-id",
                        "trace")
                : List.of("send-batch", "trace");
    }

    @BeforeParameterizedClassInvocation
    static void start(Setup setup) throws IOException {
        Path folder =
                Files.createDirectories(FOLDER.resolve(setup.toString().replaceAll("\\W+", "-")));
        List<String> options =
                new ArrayList<>(List.of("-Drocketmq.serialize.type=" + setup.encoding));
        Settings settings = Settings.USERS.with("brokerIP1", "localhost");
        ClientTls tls = ClientTls.OFF;
        if (setup.hasTls) {
            TestAuthority authority = new TestAuthority(folder, "authority");
            settings =
                    settings.enforcingTls(
                            authority, authority.issue("server", "127.0.0.1", "localhost"));
            tls = ClientTls.trusting(authority.certificate());
            options.addAll(Settings.tlsOfApache(authority));
        }
        cluster = new SecuredCluster(folder);
        secured = settings;
        cluster.startNameServer(settings);
        settings =
                settings.with("traceTopicEnable", "true")
                        .with("transactionTimeOut", "1000")
                        .with("transactionCheckInterval", "1000");
        if (setup.model == Model.USERS) {
            createUsers(cluster.startBroker("a", settings).address(), tls);
        } else {
            cluster.startBroker("a", withPlainAcl(settings, folder));
        }
        witness = PeerProcess.start(setup.peer, folder, cluster.nameServers(), options);
        witness.administerAs(ADMIN);
    }

    private static void createUsers(String broker, ClientTls tls) {
        try (AdminClient admin = AdminClient.direct(broker, it -> it.credentials(ADMIN).tls(tls))) {
            for (Credentials user : List.of(APP, POWERLESS, NARROW)) {
                admin.users()
                        .create(
                                broker,
                                user.accessKey(),
                                Secret.of(user.secretKey()),
                                UserType.NORMAL);
            }
            List<Rule> rules =
                    List.of(
                            Rule.allow(Resource.parse("Topic:*"), Action.PUB, Action.SUB),
                            Rule.allow(Resource.parse("Group:*"), Action.SUB));
            admin.users().putRules(broker, APP.accessKey(), rules);
            List<Rule> listed = new ArrayList<>();
            for (String prefix : List.of("ns%", "shared-")) {
                listed.add(
                        Rule.allow(
                                Resource.parse("Topic:" + prefix + "topic"),
                                Action.PUB,
                                Action.SUB));
                listed.add(Rule.allow(Resource.parse("Group:" + prefix + "group"), Action.SUB));
            }
            admin.users().putRules(broker, NARROW.accessKey(), listed);
        }
    }

    private static Settings withPlainAcl(Settings settings, Path folder) throws IOException {
        String accounts =
                """
                accounts:
                  - accessKey: administrator
                    secretKey: secret-of-the-administrator
                    admin: true
                  - accessKey: application
                    secretKey: secret-of-the-application
                    defaultTopicPerm: PUB|SUB
                    defaultGroupPerm: SUB
                  - accessKey: powerless
                    secretKey: secret-of-the-powerless
                    defaultTopicPerm: DENY
                    defaultGroupPerm: DENY
                  - accessKey: narrow
                    secretKey: secret-of-the-narrow
                    topicPerms: [ns%topic=PUB|SUB, shared-topic=PUB|SUB, traced-topic=PUB|SUB]
                    groupPerms: [ns%group=SUB, shared-group=SUB, traced-group=SUB]
                """;
        Path file = Files.writeString(folder.resolve("plain_acl.yml"), accounts);
        return settings.with("authenticationEnabled", "false")
                .with("authorizationEnabled", "false")
                .with("initAuthenticationUser", "")
                .with("aclEnable", "true")
                .with("plainAclFile", file.toString());
    }

    @AfterParameterizedClassInvocation
    static void stop() {
        if (witness != null) {
            witness.close();
        }
        cluster.close();
    }

    @ParameterizedTest
    @MethodSource("scenarios")
    void aUserWithTheRightsToSendAndConsumeCanWork(String scenario) {
        // The client of 5.x holds traces back for several seconds.
        assumeTrue(Nightly.IS_ON || setup.peer == Peer.ROCKETMQ_4 || !scenario.equals("trace"));
        witness.signAs(APP);

        witness.play(scenario);
    }

    @Nightly
    @ParameterizedTest
    @ValueSource(strings = {"give-up-in-namespace", "beside-refused", "trace-listed"})
    void aUserWhoseRulesListOnlyItsOwnTopicsAndGroupsCanWork(String scenario) {
        // Only the accounts of ACL files may send traces without a rule.
        assumeTrue(setup.model == Model.PLAIN_ACL || !scenario.equals("trace-listed"));
        witness.signAs(NARROW);

        witness.play(scenario);
    }

    @Test
    void othersAreRefusedAndToldWhy() {
        assertRefused(WRONG, "the secret key is wrong");
        assertRefused(Credentials.NONE, "the request is not signed");
        assertRefused(POWERLESS, "user 'powerless' needs");
    }

    private static void assertRefused(Credentials user, String reason) {
        witness.signAs(user);
        assertContains(reason, witness.play("refused"));
    }

    @Test
    void mqadminChangesATopicOnlyAsAnAdministrator() {
        String command = "updateTopic -t ByTool -b " + cluster.address("a");

        assertContains("the request is not signed", mqadmin(Credentials.NONE, command));
        assertContains("the secret key is wrong", mqadmin(WRONG, command));
        assertContains("user 'application' needs", mqadmin(APP, command));
        assertContains("success", mqadmin(ADMIN, command));
    }

    @Test
    void mqadminCreatesAUserWithRules() {
        assumeTrue(setup.peer == Peer.ROCKETMQ_5 && setup.model == Model.USERS);
        String at = " -b " + cluster.address("a");

        mqadmin(ADMIN, "createUser -u maker -p its-own-secret -t Normal" + at);
        mqadmin(ADMIN, "createAcl -s User:maker -r Topic:Own* -a Create,Update -d Allow" + at);

        Credentials maker = new Credentials("maker", "its-own-secret");
        assertContains("success", mqadmin(maker, "updateTopic -t Own" + at));
    }

    @Test
    void mqadminManagesUsersAndTheirRules() {
        assumeTrue(Nightly.IS_ON && setup.peer == Peer.ROCKETMQ_5 && setup.model == Model.USERS);
        String at = " -b " + cluster.address("a");
        Credentials made = new Credentials("made", "its-second-secret");
        String create = "updateTopic -t Made" + at;

        mqadmin(ADMIN, "createUser -u made -p its-first-secret -t Normal" + at);
        assertContains("success", mqadmin(ADMIN, "updateUser -u made -p its-second-secret" + at));
        assertContains("user 'made' needs", mqadmin(made, create));
        assertContains(
                "success",
                mqadmin(ADMIN, "createAcl -s User:made -r Topic:Made* -a Pub -d Allow" + at));
        assertContains(
                "success",
                mqadmin(
                        ADMIN,
                        "updateAcl -s User:made -r Topic:Made* -a Create,Update -d Allow" + at));
        assertContains("success", mqadmin(made, create));
        for (String command :
                List.of("getUser -u made", "listUser", "getAcl -s User:made", "listAcl")) {
            String printed = mqadmin(ADMIN, command + at);
            assertContains("made ", printed);
            assertFalse(printed.contains("secret"), printed);
        }
        assertOnlyRulesAreCopied();
        assertContains("success", mqadmin(ADMIN, "deleteAcl -s User:made" + at));
        assertContains("user 'made' needs", mqadmin(made, create));
        assertContains("success", mqadmin(ADMIN, "deleteUser -u made" + at));
        assertContains("the access key is unknown", mqadmin(made, create));
    }

    /** The tool copies the password from an answer, and ours have none. */
    private static void assertOnlyRulesAreCopied() {
        String other = cluster.startBroker("b", secured.with("brokerName", "other")).address();
        String copy = " -f " + cluster.address("a") + " -t " + other;
        // A broker takes the users of the others when it starts, so this one is made later.
        String create = "createUser -u later -p its-second-secret -t Normal -b ";
        mqadmin(ADMIN, create + cluster.address("a"));
        mqadmin(
                ADMIN,
                "createAcl -s User:later -r Topic:Made* -a Pub -d Allow -b "
                        + cluster.address("a"));

        assertContains(
                "use ApogeeMQ's 'mqadmin copyUser'", mqadmin(ADMIN, "copyUser -u later" + copy));
        mqadmin(ADMIN, create + other);
        assertContains("success", mqadmin(ADMIN, "copyAcl -s User:later" + copy));
        assertContains("Topic:Made*", mqadmin(ADMIN, "getAcl -s User:later -b " + other));
        cluster.stop("b");
    }

    @Test
    void mqadminManagesTheAccountsOfPlainAcl() {
        assumeTrue(setup.peer == Peer.ROCKETMQ_4 && setup.model == Model.PLAIN_ACL);
        String at = " -b " + cluster.address("a");
        Credentials made = new Credentials("made-by-tool", "its-own-secret");
        String create = "updateTopic -t Made" + at;

        assertContains(
                "success",
                mqadmin(ADMIN, "updateAclConfig -a made-by-tool -s its-own-secret -m true" + at));
        assertContains("success", mqadmin(made, create));
        assertContains("plain_acl.yml", mqadmin(ADMIN, "clusterAclConfigVersion" + at));
        assertContains("success", mqadmin(ADMIN, "updateGlobalWhiteAddr -g 192.0.2.*" + at));
        mqadmin(ADMIN, "deleteAclConfig -a made-by-tool" + at);
        assertContains("the access key is unknown", mqadmin(made, create));
    }

    /** Repeats the command if the tool's fixed timeouts were too short for a busy machine. */
    private static String mqadmin(Credentials user, String command) {
        witness.signAs(user);
        String printed = witness.mqadmin(command);
        for (int i = 0; i < 5 && printed.contains("rocketmq.remoting.exception."); i++) {
            printed = witness.mqadmin(command);
        }
        return printed;
    }

    private static void assertContains(String expected, String printed) {
        assertTrue(printed.contains(expected), printed);
    }
}
