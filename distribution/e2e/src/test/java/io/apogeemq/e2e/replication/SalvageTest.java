package io.apogeemq.e2e.replication;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.admin.cli.CommandLineRun;
import io.apogeemq.admin.mqstore.MqStore;
import io.apogeemq.broker.BrokerServer;
import io.apogeemq.client.admin.Salvage;
import io.apogeemq.client.error.BrokerRefusedException;
import io.apogeemq.client.producer.Producer;
import io.apogeemq.common.Live;
import io.apogeemq.common.message.Message;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.LogDamage;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.protocol.pull.PullMessageRequestHeader;
import io.apogeemq.remoting.protocol.pull.PullSysFlag;
import io.apogeemq.remoting.protocol.salvage.LogPositionHeader;
import io.apogeemq.remoting.protocol.salvage.LossRangeHeader;
import io.apogeemq.remoting.protocol.salvage.SalvageList;
import io.apogeemq.remoting.protocol.salvage.SalvageOutcome;
import io.apogeemq.store.file.StoreFiles;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code mqadmin salvage} merges two histories, in each layout. */
@Live
class SalvageTest extends TwoHistories {

    @Test
    void aMemberFollowsWhenTheMasterHasWhatItsSnapshotLacked() throws Exception {
        BrokerServer master = rollBack(() -> send(east, 30));
        send(east, 5);
        assertContains(
                "mqadmin salvage -n " + east.nameServers() + " -c Cluster",
                run(east, "doctor").out());
        assertContains("mqadmin salvage -c Cluster", east.status(east.member("b")).state());

        String plan = salvage(east, "--dryRun");
        assertContains("30 messages to copy (Orders=30), 0 already", plan);
        assertEquals(15, east.messages(master, "Orders", QUEUES));
        String report = salvage(east);

        assertTrue(report.startsWith("Salvaged messages lose their order"), report);
        assertContains("30 messages copied (Orders=30), 0 already", report);
        assertEquals("following", east.status(east.member("b")).state());
        assertContains(sent.get(39), truncated("east/b"));
        assertWhole(east, master);
        assertContains("No member that runs has messages to salvage", salvage(east));
    }

    @Test
    void theFindingsOfBothMastersEndAfterAForcedElection() throws Exception {
        BrokerServer a = east.startElected("a", Patience.with());
        east.awaitMaster(a, 0);
        east.startElected("b", Patience.with());
        east.awaitMaster(a, 1);
        send(east, 10);
        east.stop("b");
        east.awaitMaster(a, 0);
        send(east, 3);
        east.stop("a");
        BrokerServer b = east.startElected("b", Patience.with());
        String force = "electMaster -c Cluster -bn group -b 2 -a " + east.controllerAddress();
        until(() -> run(east, force.split(" ")).exitCode() == 0);
        east.awaitMaster(b, 0);
        send(east, 4);
        east.startElected("a", Patience.with());
        east.awaitMaster(b, 1);

        assertContains("3 messages copied", salvage(east));

        assertWhole(east, b);
    }

    @Test
    void aMemberThatTheMasterNeedsForItsConfirmationsFollowsFirst() throws Exception {
        BrokerServer master =
                rollBack(() -> send(east, 7), "inSyncReplicas=2", "minInSyncReplicas=2");

        assertContains("7 messages copied", salvage(east));

        assertWhole(east, master);
    }

    @Test
    void onlyTheTailOfAnAsynchronousFailoverThatIsNotAcknowledgedComesBack() throws Exception {
        failOverAsynchronously("a", "b");
        east.admin("acknowledgeLoss", "-b", east.member("a").address());
        east.stop("a");
        east.stop("b");
        BrokerServer master = failOverAsynchronously("b", "a");

        CommandLineRun first = run(east, "salvage", "-c", "Cluster");
        assertEquals(0, first.exitCode(), first::toString);
        assertContains("it was acknowledged", first.err());
        assertEquals(25, east.messages(master, "Orders", QUEUES));
        salvage(east, "--includeDiscarded");

        assertWhole(east, master);
    }

    @Test
    void aTailWithoutMessagesIsGivenUpToo() throws Exception {
        BrokerServer master =
                rollBack(() -> east.admin("updateSubGroup", "-c", "Cluster", "-g", "G"));
        assertContains("mqadmin salvage", run(east, "doctor").out());

        assertContains("0 messages copied", salvage(east));

        east.awaitMaster(master, 1);
    }

    @Test
    void aWipedMasterGetsAllOfItsSlave() throws Exception {
        east.awaitMaster(startPair("a"), 1);
        send(east, 10);
        east.stop("b");
        east.stop("a");
        BrokerServer master = startPair("wiped");

        assertContains("\n  topics created: Orders", salvage(east));

        assertWhole(east, master);
    }

    @ParameterizedTest
    @ValueSource(strings = {"east", "west"})
    void eitherSiteSalvagesWhatAForcedSwitchHasLeftBehind(String where) throws Exception {
        BrokerServer a = east.start("a");
        east.startSlave("s", 1);
        BrokerServer b = west.start("b", standby());
        send(east, 10);
        awaitCopied(a, b);
        west.stop("b");
        send(east, 4);
        until(() -> east.messages(east.member("s"), "Orders", QUEUES) == 14);
        east.stop("a");
        b = west.start("b", standby());
        west.admin("standbyPromote", "-b", b.address(), "--force");
        send(west, 2);
        BrokerServer old = east.start("a");
        until(() -> findings(east).contains("messages-lost"));

        assertContains("4 messages copied", salvage(where.equals("east") ? east : west));

        awaitCopied(b, old);
        assertWhole(west, b);
        until(() -> east.messages(east.member("s"), "Orders", QUEUES) == 16);
        assertFalse(findings(east).contains("messages-lost"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void runsAtOnceCopyEachMessageOnceThroughAFailoverWithoutAKeyIndex(boolean stops)
            throws Exception {
        String[] settings = Patience.with("messageIndexEnable=false");
        BrokerServer a = east.startElected("a", settings);
        east.awaitMaster(a, 0);
        east.startElected("b", settings);
        east.awaitMaster(a, 1);
        send(east, 10);
        east.stop("b");
        east.awaitMaster(a, 0);
        try (Producer producer = new Traffic(east.nameServers()).producer()) {
            for (int i = 0; i < 100; i++) {
                producer.send(Message.builder("Large").body(noise()).build());
            }
        }
        east.stop("a");
        BrokerServer b = east.startElected("b", settings);
        String force = "electMaster -c Cluster -bn group -b 2 -a " + east.controllerAddress();
        until(() -> run(east, force.split(" ")).exitCode() == 0);
        east.awaitMaster(b, 0);
        BrokerServer successor = east.startElected("a", settings);
        east.awaitMaster(b, 1);

        ExecutorService operators = Executors.newFixedThreadPool(2);
        try {
            List<Future<String>> runs =
                    List.of(
                            operators.submit(() -> salvage(east)),
                            operators.submit(() -> salvage(east)));
            until(() -> east.messages(b, "Large", QUEUES) > 0);
            if (stops) {
                east.stop("b");
            } else {
                elect(east, 1);
            }
            for (Future<String> run : runs) {
                run.get();
            }
        } finally {
            operators.shutdownNow();
        }

        east.awaitMaster(successor, stops ? 0 : 1);
        until(() -> east.messages(successor, "Large", QUEUES) >= 100);
        assertEquals(100, east.messages(successor, "Large", QUEUES));
        assertWhole(east, successor);
    }

    @Test
    void anInterruptedRunAndAProducersRepeatAreNotCopiedAgain() throws Exception {
        Message repeated = Traffic.message(16);
        Message withId = repeated.withProperties(repeated.properties().with("UNIQ_KEY", "AB12"));
        BrokerServer master =
                rollBack(
                        () -> {
                            send(east, 6);
                            sendOne(withId);
                        });
        sendOne(withId);
        sent.add(new String(withId.body(), StandardCharsets.UTF_8));
        Salvage requests = admin.salvage();
        String member = east.member("b").address();
        SalvageList.Part tail = requests.list(member).parts().get(0);
        ByteBuffer records =
                requests.read(member, new LossRangeHeader(tail.loss(), "", tail.from(), tail.to()))
                        .bytes();
        byte[] first = Arrays.copyOf(records.array(), records.getInt(0));
        var ofAnotherLog = new LogPositionHeader(tail.sharedEnd(), tail.sharedCrc() + 1, -1, false);
        assertThrows(
                BrokerRefusedException.class,
                () -> requests.append(master.address(), ofAnotherLog, first));
        var parting = new LogPositionHeader(tail.sharedEnd(), tail.sharedCrc(), -1, false);
        assertThrows(
                BrokerRefusedException.class,
                () -> requests.append(master.address(), parting, Arrays.copyOf(first, 99)));
        assertThrows(
                BrokerRefusedException.class,
                () -> requests.read(member, new LossRangeHeader(tail.loss(), "..", 0, 99)));
        assertEquals(
                List.of(SalvageOutcome.COPIED),
                requests.append(master.address(), parting, first).outcomes());
        assertEquals(
                List.of(SalvageOutcome.KNOWN),
                requests.append(master.address(), parting, first).outcomes());

        JsonObject report =
                CommandLineRun.json(run(east, "salvage", "-c", "Cluster", "--output", "json"));

        JsonObject counts = report.arrayOrEmpty("parts").toObjects(it -> it).get(0);
        assertEquals(5, counts.requireLong("copied"));
        assertEquals(2, counts.requireLong("alreadyOnMaster"));
        assertWhole(east, master);
    }

    @Test
    void aConsumerOfTheLostHistorySkipsNoCopy() throws Exception {
        BrokerServer master = rollBack(() -> send(east, 40));
        long end = admin.cluster().contents(master.address()).maxOffset("Orders", 0);
        east.commit(master, "Ahead", "Orders", 0, end);

        salvage(east);

        var pull =
                new PullMessageRequestHeader(
                        "Ahead",
                        "Orders",
                        0,
                        end + 10,
                        32,
                        PullSysFlag.SUBSCRIPTION,
                        0,
                        0,
                        "*",
                        0,
                        "TAG",
                        1 << 20,
                        -1,
                        "");
        RemotingCommand answer =
                admin.connections()
                        .call(
                                master.address(),
                                RemotingCommand.request(RequestCode.PULL_MESSAGE, pull),
                                Deadline.LONG)
                        .get();
        assertEquals(end, answer.fields().requireLong("nextBeginOffset"));
        answer.release();
    }

    @Test
    void whatARestoreWithUntilHasDiscardedComesBackOnlyOnRequest() throws Exception {
        east.awaitMaster(startPair("a"), 1);
        send(east, 10);
        long then = System.currentTimeMillis();
        until(() -> System.currentTimeMillis() > then);
        send(east, 5);
        east.admin("backup", "-c", "Cluster", "-d", directory + "/backups");
        east.stop("a");
        east.stop("b");
        String[] restore = {
            "restore",
            directory + "/east/restored/data/store",
            "--from",
            directory + "/backups/group",
            "--until",
            "" + then
        };
        assertEquals(0, MqStore.run(restore, System.out, System.out));
        BrokerServer master = startPair("restored");

        assertContains("--until has discarded it", failure(east, "salvage", "-c", "Cluster"));
        assertEquals(10, east.messages(master, "Orders", QUEUES));
        salvage(east, "--includeDiscarded");

        assertWhole(east, master);
    }

    @Test
    void theIntactMessagesOfADamagedTailAreCopiedAndTheFindingStays() throws Exception {
        BrokerServer master = failOverAsynchronously("a", "b");
        Path piece;
        try (Stream<Path> files = Files.walk(directory.resolve("east/a/data/store/truncated"))) {
            piece = files.filter(Files::isRegularFile).findAny().orElseThrow();
        }
        Files.writeString(
                piece,
                Files.readString(piece, ISO_8859_1).replace("000012x", "damaged"),
                ISO_8859_1);

        assertContains("damaged records", failure(east, "salvage", "-c", "Cluster"));

        until(() -> east.messages(master, "Orders", QUEUES) == 14);
        assertTrue(findings(east).contains("messages-lost"));
        StoreFiles.onDisk().deleteTree(piece.getParent().getParent());
        assertContains("acknowledge the loss", failure(east, "salvage", "-c", "Cluster"));
    }

    @Test
    void aMessageThatLostItsPlaceBeforeItsRepairIsAppended() throws Exception {
        east.start("a");
        BrokerServer slave = east.startSlave("b", 1);
        send(east, 10);
        until(() -> slave.health().isReady() && east.messages(slave, "Orders", QUEUES) == 10);
        east.stop("b");
        east.stop("a");
        Path store = directory.resolve("east/a/data/store");
        LogDamage.at(store, sent.get(8));
        for (String name : List.of("consumequeue", "checkpoint", "queues", "queues.bak")) {
            StoreFiles.onDisk().deleteTree(store.resolve(name));
        }
        BrokerServer master = east.start("a", "logRepairTimeout=0");
        send(east, 4);
        east.startSlave("b", 1);
        until(() -> east.rows(master).containsKey("apogee.lostMessages.displaced"));

        assertContains("1 messages copied", salvage(east));

        assertEquals(sent, new Traffic(east.nameServers()).consume(14));
        assertFalse(east.rows(master).containsKey("apogee.lostMessages.displaced"));
    }

    @Test
    void onlyASuperUserSalvages() throws Exception {
        rollBack(() -> send(east, 3));
        east.stop("b");
        east.stop("snapshot");
        BrokerServer master = startPair("snapshot", secured("east", ""));
        BiFunction<String, String, CommandLineRun> as =
                (user, line) ->
                        CommandLineRun.in(
                                Map.of(
                                        "NAMESRV_ADDR",
                                        east.nameServers(),
                                        "ROCKETMQ_ACCESS_KEY",
                                        user,
                                        "ROCKETMQ_SECRET_KEY",
                                        "hush-" + user),
                                line.split(" "));
        assertEquals(
                0,
                as.apply("first", "createUser -u shop -p hush-shop -b " + master.address())
                        .exitCode());

        assertContains("super user", as.apply("shop", "salvage -c Cluster").err());
        CommandLineRun run = as.apply("first", "salvage -c Cluster");

        assertEquals(0, run.exitCode(), run::toString);
        assertContains("3 messages copied", run.out());
    }

    private void sendOne(Message message) {
        try (Producer producer = new Traffic(east.nameServers()).producer()) {
            Traffic.store(producer, message);
        }
    }

    /** The first takes 10 messages with the second, and 5 alone. Then the second leads. */
    private BrokerServer failOverAsynchronously(String first, String second) {
        east.start(first);
        BrokerServer slave = east.startSlave(second, 1);
        send(east, 10);
        long count = east.messages(east.member(first), "Orders", QUEUES);
        until(() -> slave.health().isReady() && east.messages(slave, "Orders", QUEUES) == count);
        east.stop(second);
        send(east, 5);
        east.stop(first);
        BrokerServer master = east.start(second);
        BrokerServer former = east.startSlave(first, 1);
        until(() -> former.health().isReady() && findings(east).contains("messages-lost"));
        return master;
    }
}
