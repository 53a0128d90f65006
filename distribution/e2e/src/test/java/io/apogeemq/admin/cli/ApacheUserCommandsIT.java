package io.apogeemq.admin.cli;

import static io.apogeemq.remoting.code.RequestCode.GET_BROKER_HA_STATUS;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.broker.BrokerServer;
import io.apogeemq.common.GateOnly;
import io.apogeemq.e2e.ApacheTools;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.Install;
import io.apogeemq.e2e.Peer;
import io.apogeemq.e2e.replication.BrokerGroup;
import io.apogeemq.e2e.replication.Patience;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Apache's mqadmin manages the users of our broker: release 5 its table, release 4 its ACL file. */
@GateOnly
class ApacheUserCommandsIT {
    private static final Path FOLDER = Install.folderFor(ApacheUserCommandsIT.class);
    private static final Path ACL_FILE = FOLDER.resolve("plain_acl.yml");
    private static GuardedBroker broker;

    @BeforeAll
    static void start() throws IOException {
        Files.createDirectories(FOLDER);
        Files.writeString(ACL_FILE, "accounts: []");
        broker = new GuardedBroker(FOLDER, "aclEnable=true", "plainAclFile=" + ACL_FILE);
        broker.createOrders();
    }

    @AfterAll
    static void stop() {
        broker.close();
    }

    @Test
    void release5ManagesUsersAndAcls() throws IOException {
        try (ApacheTools apache = tools(Peer.ROCKETMQ_5)) {
            repeat(
                    apache,
                    "createUser -u shop -p hush-shop -t Normal",
                    () -> broker.done("listUser -c DefaultCluster").contains("shop"));
            apache.awaitPrinted(
                    "success",
                    at(
                            "createAcl -s User:shop -r Topic:orders,Group:g -a PUB,SUB -d Allow -i 127.0.0.1"));
            assertTrue(broker.canSend("shop", "hush-shop"));
            apache.awaitPrinted("Normal", at("getUser -u shop"));
            apache.awaitPrinted("shop", at("listUser"));
            apache.awaitPrinted("Topic:orders", at("getAcl -s User:shop"));
            apache.awaitPrinted("Group:g", at("listAcl -s User:shop"));

            apache.awaitPrinted("success", at("updateUser -u shop -p hush-later"));
            assertTrue(broker.canSend("shop", "hush-later"));
            apache.awaitPrinted(
                    "success", at("updateAcl -s User:shop -r Topic:orders -a Pub -d Deny"));
            assertFalse(broker.canSend("shop", "hush-later"));
            apache.awaitPrinted("success", at("deleteAcl -s User:shop -r Topic:orders"));
            String rules = broker.done("getAcl -s User:shop -c DefaultCluster");
            assertTrue(rules.contains("Group:g") && !rules.contains("Topic:orders"), rules);
            apache.awaitPrinted("success", at("deleteUser -u shop"));
            assertFalse(broker.done("listUser -c DefaultCluster").contains("shop"));
        }
    }

    @Test
    void release5ChangesUsersInAClusterWithASlave() throws IOException {
        String[] settings =
                Patience.with(
                        "authorizationEnabled=true",
                        "authenticationWhitelist=" + GET_BROKER_HA_STATUS, // for the fixture
                        "authorizationWhitelist=" + GET_BROKER_HA_STATUS,
                        "initAuthenticationUser={\"username\":\"%s\",\"password\":\"%s\"}"
                                .formatted(GuardedBroker.ROOT, GuardedBroker.ROOT_SECRET),
                        "innerClientAuthenticationCredentials={\"accessKey\":\"inner\",\"secretKey\":\"hush-inner\"}");
        try (var group = new BrokerGroup(FOLDER.resolve("group"));
                ApacheTools apache = tools(Peer.ROCKETMQ_5)) {
            BrokerServer master = group.startMaster("a", settings);
            BrokerServer slave = group.startSlave("b", 1, settings);
            group.awaitMaster(master, 1);

            for (String command :
                    List.of(
                            "createUser -u shop -p hush-shop -t Normal",
                            "updateUser -u shop -p hush-later",
                            "createAcl -s User:shop -r Topic:orders -a Pub -d Allow",
                            "updateAcl -s User:shop -r Topic:orders -a Pub -d Deny",
                            "deleteAcl -s User:shop -r Topic:orders",
                            "deleteUser -u shop")) {
                String line = command + " -c Cluster -n " + group.nameServers();
                Deadline.await(
                        () -> {
                            String out = apache.run(line);
                            return out.contains(master.address() + " success")
                                    && out.contains(slave.address() + " success");
                        },
                        () -> command + " does not reach both members: " + apache.run(line));
            }
        }
    }

    @Test
    void release4EditsTheAclFile() throws IOException {
        try (ApacheTools apache = tools(Peer.ROCKETMQ_4)) {
            apache.awaitPrinted(
                    "success",
                    at(
                            "updateAclConfig -a warehouse -s hush-warehouse -i DENY -u SUB -t orders=PUB|SUB,other=DENY"));
            assertTrue(broker.canSend("warehouse", "hush-warehouse"));
            apache.awaitPrinted("success", at("updateGlobalWhiteAddr -g 192.0.2.*,198.51.100.1-9"));
            assertTrue(Files.readString(ACL_FILE).contains("198.51.100.1-9"));
            apache.awaitPrinted(ACL_FILE.toString(), at("clusterAclConfigVersion"));

            repeat(
                    apache,
                    "deleteAclConfig -a warehouse",
                    () -> !broker.canSend("warehouse", "hush-warehouse"));
            assertFalse(Files.readString(ACL_FILE).contains("warehouse"));
        }
    }

    /** For a command that may fail when it is repeated after a timeout. */
    private static void repeat(ApacheTools apache, String command, BooleanSupplier isDone) {
        Deadline.await(
                () -> {
                    apache.run(at(command));
                    return isDone.getAsBoolean();
                },
                () -> command + " has no effect: " + apache.run(at(command)));
    }

    private static ApacheTools tools(Peer peer) throws IOException {
        Path home = FOLDER.resolve(peer.name());
        Files.writeString(
                Files.createDirectories(home.resolve("conf")).resolve("tools.yml"),
                "accessKey: "
                        + GuardedBroker.ROOT
                        + "\nsecretKey: "
                        + GuardedBroker.ROOT_SECRET
                        + "\n");
        Files.writeString(home.resolve("conf/logback_tools.xml"), "<configuration/>");
        return new ApacheTools(home, peer);
    }

    private static String at(String command) {
        return command + " -c DefaultCluster -n " + broker.nameServer();
    }
}
