package io.apogeemq.admin;

import static io.apogeemq.admin.CommandLineRun.assertDone;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.admin.all.AllCommands;
import io.apogeemq.common.Live;
import io.apogeemq.server.StandaloneServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Walks every command in a shell whose two variables name different clusters. A new command must be put into a list here. */
@Live
class TwoClustersInAShellTest {
    private static final List<String> REFUSING =
            """
            deleteTopic,deleteSubGroup,deleteUser,deleteAcl,deleteKvConfig,deleteExpiredCommitLog
            resetOffsetByTime,skipAccumulatedMessage,skipMessage,cloneGroupOffset,dlqDismiss
            timerRecall,cleanExpiredCQ,cleanUnusedTopic,cleanBrokerMetadata,acknowledgeLoss
            archiveRemove,archiveForget,archiveRelease,electMaster,removeController,removeNode
            replaceNode,standbyPromote,standbyRejoin,standbyForget,migrate,topicDivert,topicMove
            brokerDrain,updateBrokerConfig,updateTopicList,updateSubGroupList,importMetadata
            updateTopic -a +retention=1h,updateTopic --dropUnconsumed
            updateSubGroup -q 0,updateSubGroup --attributes +broadcast=true,backup --keep 1,backup --makeRoom
            copyJobs --forget a,copyJobs --release a,topicExpand --ignoreGroup a,topicExpand --force
            topicSwitch --ignoreGroup a,topicSwitch --force
            foundCluster --force,foundCluster --restored,foundCluster --longest,foundCluster --without a
            """
                    .lines()
                    .flatMap(it -> Stream.of(it.split(",", -1)))
                    .toList();

    private static final List<String> GOING_ON =
            CommandLineRun.words(
                    """
                    updateTopic updateTopicPerm updateOrderConf updateSubGroup setConsumeMode apply
                    createUser updateUser createAcl updateAcl copyUser copyAcl updateQuota pauseGroup
                    resumeGroup dlqRedrive backup salvage storeVerify topicExpand copyJobs archiveAdopt
                    foundCluster renewCertificates addNode spreadZones addController wipeWritePerm
                    addWritePerm updateNamesrvConfig updateKvConfig updateControllerConfig sendMessage
                    resumeCheckHalfMessage queryMsgById queryMsgByUniqueKey exportMetadata produce consume
                    topicList topicRoute topicStatus liteTopicList liteTopicStatus topicClusterList
                    consumerProgress explainConsumer consumerConnection consumerStatus producerConnection
                    producer getConsumerConfig brokerConsumeStats checkNodes clusterList doctor brokerStatus
                    haStatus standbyStatus getBrokerEpoch migrateCheck topicSwitch switchCheck closeCheck statsAll getBrokerConfig
                    archiveStatus getNamesrvConfig getSyncStateSet getControllerMetaData getControllerConfig
                    getUser listUser getAcl listAcl explainAccess exportConfigs quotaList consumeMessage
                    printMsg printMsgByQueue queryMsgByKey queryMsgByOffset queryMsgTraceById queryCq
                    timerList transactionList dlqList dlqShow status groupList writeContext
                    """);

    /** Ends a command before its action, so the walk changes nothing. */
    private static final String STOP = " --output none";

    @TempDir static Path home;
    private static GuardedBroker production;
    private static StandaloneServer laptop;

    @BeforeAll
    static void start() throws IOException {
        production = new GuardedBroker(home.resolve("production"));
        laptop = CommandServer.start(home.resolve("laptop"));
        Files.write(
                home.resolve(Context.FILE_NAME),
                List.of(
                        "namesrvAddr=" + production.nameServer(),
                        "clusterName=DefaultCluster",
                        "accessKey=" + GuardedBroker.ROOT,
                        "secretKey=" + GuardedBroker.ROOT_SECRET));
    }

    @AfterAll
    static void stop() {
        laptop.close();
        production.close();
    }

    @Test
    void aDeletionWaitsUntilAnOptionDecides() {
        production.createOrders();
        CommandServer.createTopic(laptop, "orders", 1);

        assertRefused("deleteTopic -t orders");
        assertRefused("DELETETOPIC -t orders -c DefaultCluster");
        run("deleteTopic -t orders --dryRun").assertSucceeded();
        assertDone(run("deleteTopic -t orders -c DefaultCluster -n " + laptop.nameServerAddress()));
        assertTrue(run("topicList").outLines().contains("orders"));

        assertDone(run("deleteTopic -t orders --context " + home));
    }

    @Test
    void everyCommandRefusesOrSaysWhichClusterItUses() {
        REFUSING.forEach(it -> assertRefused(it + STOP));
        for (Command command : new AllCommands().commands()) {
            String name = command.name();
            if (command.isOffline()) {
                assertFalse(run(name + STOP).err().contains(production.nameServer()), name);
            } else if (GOING_ON.contains(name)) {
                String said = run(name + STOP).errLines().get(0);
                assertTrue(said.startsWith("warning: using " + production.nameServer()), said);
            } else {
                assertTrue(REFUSING.contains(name), "say whether " + name + " can delete or skip");
            }
        }
    }

    @Test
    void oneSharedAddressInAnySpellingMeansOneCluster() {
        String byName = production.nameServer().replace("127.0.0.1", "localhost");
        for (String same :
                List.of(
                        " ",
                        byName,
                        "http://" + byName,
                        laptop.nameServerAddress() + ", " + byName + ";")) {
            assertDone(runWith(same, "cleanUnusedTopic"));
        }
        assertEquals(2, runWith("no address", "cleanUnusedTopic").exitCode());
    }

    private static void assertRefused(String line) {
        CommandLineRun run = run(line);
        assertEquals(2, run.exitCode(), line);
        for (String part :
                List.of("nothing was done", production.nameServer(), laptop.nameServerAddress())) {
            assertTrue(run.err().contains(part), () -> line + ": " + run);
        }
    }

    private static CommandLineRun run(String line) {
        return runWith(laptop.nameServerAddress(), line);
    }

    private static CommandLineRun runWith(String nameServers, String line) {
        return CommandLineRun.in(
                Map.of(
                        Context.VARIABLE,
                        home.toString(),
                        "NAMESRV_ADDR",
                        nameServers,
                        "ROCKETMQ_ACCESS_KEY",
                        "other",
                        "ROCKETMQ_SECRET_KEY",
                        "wrong"),
                line.split(" "));
    }
}
