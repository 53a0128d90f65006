package io.apogeemq.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.group.ClientGroup;
import io.apogeemq.common.message.BatchEncoder;
import io.apogeemq.remoting.client.Caller;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.send.SendHints;
import io.apogeemq.remoting.protocol.send.SendMessageRequestHeader;
import io.apogeemq.remoting.server.ProcessorTable;
import io.apogeemq.store.crash.DiskMeter;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a full disk deletes and refuses under the default settings. A simulated disk stays as full as a script says. */
class FullDiskTest extends ScriptedSites {

    private static final String DEFAULT = "cleanFileForciblyEnable=";
    private static final String ORDERS = Producers.TOPIC;
    private static final String FLOOD = "Flood";
    private static final String PAGE = "x".repeat(3000);

    private BrokerHost master;

    @Test
    void aFloodIsRefusedAndCostsNobodyAnUnreadMessage() {
        start();
        send(east, 10);
        commit("billing", ORDERS, 0);
        flood(FLOOD);

        fillTo(87);
        assertRefused(FLOOD, "group 'billing' in topic '" + ORDERS + "'", "freeDisk");
        send(east, 5);
        assertKept();

        fillTo(91);
        assertRefused(ORDERS, "group 'billing'", "cleanFileForciblyEnable=true");
        assertKept();
        assertEquals(sent, east.consume(sent.size()));

        fillTo(87);
        catchUp("billing", ORDERS);
        assertRefused(FLOOD, "topic 'Flood' without a group");
        assertKept();
        catchUp("drain", FLOOD);
        awaitDeleted();
        east.send(FLOOD, PAGE);
    }

    @Test
    void aNewMasterKeepsWhatIsUnread() {
        east.startPair(DEFAULT);
        master = east.member("a");
        send(east, 10);
        commit("billing", ORDERS, 5);
        floodThatIsRead();
        east.disk("b").fillTo(87);
        fillTo(87);
        assertKept();

        east.stop("a");
        master = east.member("b");
        east.awaitMaster(master, 0);
        pass(40); // longer than a master waits for a successor
        assertKept();

        catchUp("billing", ORDERS);
        awaitDeleted();
    }

    @Test
    void aMasterWithASmallerDiskHandsOverAndItsSetGoesOn() {
        east.startPair(DEFAULT);
        east.startElected("c", DEFAULT);
        master = east.member("a");
        east.awaitMaster(master, 2);
        send(east, 10);
        flood(FLOOD);
        east.disk("b").fillTo(82);
        east.disk("c").fillTo(82);

        fillTo(96);

        until(master::isSlave);
        east.send(FLOOD, PAGE);
        send(east, 5);
        assertEquals(sent, east.consume(sent.size()));
    }

    @Test
    void aPopHoldsItsFileUntilItIsAcknowledged() {
        start();
        send(east, 1);
        east.admin("updateSubGroup -c Cluster -g poppers");
        RemotingCommand popped = ask(RequestCode.POP_MESSAGE, pop(ORDERS, "poppers"));
        assertEquals(ResponseCode.SUCCESS, popped.code(), popped.remark());
        floodThatIsRead();

        fillTo(87);
        assertKept();

        east.admin("freeDisk -g poppers --dropUnconsumed");
        awaitDeleted();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aLightQueueWithAReaderHoldsItsFile(boolean isGivenUp) {
        start();
        east.admin("updateTopic -c Cluster -t devices -r 1 -w 1");
        for (String queue : List.of("%LMQ%read", "%LMQ%nobody")) {
            store(east.message("devices", Map.of("INNER_MULTI_DISPATCH", queue), "on"));
        }
        commit("phone", "%LMQ%read", 0);
        floodThatIsRead();

        fillTo(87);
        assertKept();

        if (isGivenUp) {
            east.admin("freeDisk -t devices --dropUnconsumed");
        } else {
            commit("phone", "%LMQ%read", 1);
        }
        awaitDeleted();
    }

    @Test
    void aLiteTopicHoldsItsFileForTheGroupThatIsBoundToIt() {
        start();
        east.admin("updateTopic -c Cluster -t chats -r 1 -w 1 -a +message.type=LITE");
        east.admin("updateSubGroup -c Cluster -g agents --attributes +lite.bind.topic=chats");
        store(east.message("chats", Map.of("__LITE_TOPIC", "session"), "hello"));
        floodThatIsRead();

        fillTo(87);
        assertKept();

        assertContains("agents", east.admin("freeDisk -g agents --dropUnconsumed"));
        awaitDeleted();
    }

    @Test
    void aDeletedTopicHoldsNothing() {
        assertEndsTheHold(
                any -> east.admin("deleteTopic --dropUnconsumed -c Cluster -t " + ORDERS));
    }

    @Test
    void aTopicThatIsCreatedAgainHoldsOnlyTheFilesOfItsNewMessages() {
        start();
        flood(FLOOD);
        assertContains(FLOOD, east.admin("freeDisk"));
        east.admin("deleteTopic --dropUnconsumed -c Cluster -t " + FLOOD);
        east.send(FLOOD, PAGE);
        east.messages(master, FLOOD);

        fillTo(87);

        awaitDeleted();
    }

    @Test
    void aBroadcasterThatCameBeforeItsTopicHoldsNothing() {
        start();
        consumer("screens", "10.0.0.1@7#1", "BROADCASTING", "News");
        pass(2);
        flood("News");

        fillTo(87);

        awaitDeleted();
    }

    @Test
    void timersThatFillTheLogAreNamedAndGoWithTheirTopic() {
        start();
        east.send(FLOOD, PAGE);
        catchUp("drain", FLOOD);
        while (east.status(master).logEnd() < 4L * BrokerHost.LOG_FILE_BYTES) {
            store(east.message(FLOOD, Map.of("TIMER_DELAY_SEC", "86400"), PAGE));
        }

        fillTo(87);
        pass(30);

        assertContains("held by timers", east.admin("freeDisk"));

        long end = east.status(master).logEnd();
        east.admin("deleteTopic --dropUnconsumed -c Cluster -t " + FLOOD);
        pass(20);
        assertTrue(
                logStart() > end - BrokerHost.LOG_FILE_BYTES, "the files of deleted timers stay");
    }

    @Test
    void theRepeatOfAStoredPackedBatchIsNotRefused() {
        start();
        east.admin("updateTopic -c Cluster -t Packed -r 1 -w 1 -a +queue.type=BatchCQ");
        String id = east.call(master.address(), packed()).fields().stringOr("msgId", "");
        flood(FLOOD);
        fillTo(91);
        assertRefused(FLOOD, "diskSpaceWarningLevelRatio");

        store(packed().withMoreFields(new SendHints(3000, id)));

        assertEquals(
                ResponseCode.SERVICE_NOT_AVAILABLE, east.call(master.address(), packed()).code());
    }

    private static RemotingCommand packed() {
        var batch = new BatchEncoder(256);
        batch.begin(0, new byte[] {1});
        batch.property("UNIQ_KEY", "a");
        batch.end();
        var header =
                new SendMessageRequestHeader(
                        "p",
                        "Packed",
                        "TBW102",
                        1,
                        0,
                        0,
                        1,
                        0,
                        0,
                        false,
                        SendMessageRequestHeader.NO_LIMIT,
                        true,
                        BrokerHost.NAME);
        return RemotingCommand.request(
                RequestCode.SEND_BATCH_MESSAGE,
                header.asV2(""),
                Arrays.copyOf(batch.buffer(), batch.length()));
    }

    @Test
    void aDeletedGroupHoldsNothing() {
        assertEndsTheHold(
                group ->
                        ask(
                                RequestCode.DELETE_SUBSCRIPTIONGROUP,
                                out -> out.put("groupName", group)));

        fillTo(50);
        send(east, 1); // for a group that is yet to come
        floodThatIsRead();
        assertContains(ORDERS, east.admin("freeDisk"));
    }

    @Test
    void messagesPastTheRetentionOfTheirTopicHoldNothing() {
        assertEndsTheHold(
                any -> {
                    east.admin(
                            "updateTopic -c Cluster -a +retention=1m --dropUnconsumed -t "
                                    + ORDERS);
                    pass(61);
                });
    }

    private void assertEndsTheHold(Consumer<String> changeOfGroup) {
        start();
        send(east, 10);
        commit("billing", ORDERS, 5);
        floodThatIsRead();
        fillTo(87);
        assertKept();

        changeOfGroup.accept("billing");

        awaitDeleted();
    }

    @Test
    void broadcastersToolsAndTracesHoldNothing() {
        start("traceTopicEnable=true");
        east.send("RMQ_SYS_TRACE_TOPIC", "trace");
        commit("dashboard", "RMQ_SYS_TRACE_TOPIC", 0);
        send(east, 10);
        Caller screen = consumer("screens", "10.0.0.1@7#1", "BROADCASTING", ORDERS);
        pass(2);
        screen.close();
        floodThatIsRead();
        commit("TOOLS_CONSUMER", FLOOD, 0);
        east.stop("a");
        start("traceTopicEnable=true");

        fillTo(87);

        awaitDeleted();
    }

    @Test
    void aClusteringMemberHoldsItsFileThoughTheGrpcClientsOfItsGroupWouldBroadcast() {
        start();
        send(east, 10);
        catchUp("billing", ORDERS);
        commit("screens", ORDERS, 5);
        east.admin(
                "updateSubGroup -c Cluster -g screens --attributes +%s=true"
                        .formatted(ClientGroup.ATTRIBUTE));
        consumer("screens", "10.0.0.1@7#1", "CLUSTERING", ORDERS);
        floodThatIsRead();

        fillTo(87);

        assertKept();
    }

    @Test
    void aToolIsNoReaderOfATopic() {
        start();
        send(east, 10);
        catchUp("TOOLS_CONSUMER", ORDERS);
        consumer("TOOLS_CONSUMER", "10.0.0.1@7#1", "BROADCASTING", ORDERS);
        pass(2);
        floodThatIsRead();

        fillTo(87);

        assertKept();
    }

    @Test
    void aListenerThatSendsCanCatchUpWhenAllOthersAreRefused() {
        start();
        east.send("Invoices", "first");
        catchUp("printer", "Invoices");
        send(east, 10);
        commit("billing", ORDERS, 0);
        floodThatIsRead();
        consumer("billing", "10.0.0.1@7#1", "CLUSTERING", ORDERS);
        Caller listener = producer("10.0.0.1@7#2");
        Caller neighbour = producer("10.0.0.1@8#1");

        fillTo(92);
        eventually(() -> assertEquals(ResponseCode.SERVICE_NOT_AVAILABLE, invoice(neighbour)));
        assertRefused("Invoices", "group 'billing'");
        assertEquals(ResponseCode.SUCCESS, invoice(listener));

        fillTo(96);
        eventually(() -> assertEquals(ResponseCode.SERVICE_NOT_AVAILABLE, invoice(listener)));
    }

    @Test
    void theCommandGivesUpOnlyWhatItNamesAndFreesTheSpaceOnAllMembers() {
        east.startPair(DEFAULT);
        master = east.member("a");
        flood(FLOOD);
        long first = east.messages(master, FLOOD);
        send(east, 10);
        commit("billing", ORDERS, 0);
        flood(FLOOD);
        commit("slow", FLOOD, 0);

        assertContains("--dropUnconsumed", east.run("freeDisk -t Flood").output());
        assertContains("Flod", east.run("freeDisk -t Flod --dropUnconsumed").output());
        String planned = east.admin("freeDisk -t Flood --dryRun --output json");
        assertContains("\"freedBytes\":" + 2 * BrokerHost.LOG_FILE_BYTES, planned.replace(" ", ""));
        assertContains("billing", planned);
        assertKept();
        assertEquals(0, committed("slow", FLOOD));

        east.admin("freeDisk -t Flood --dropUnconsumed");

        assertEquals(2L * BrokerHost.LOG_FILE_BYTES, logStart());
        until(() -> !east.disk("b").has(BrokerHost.logFile(BrokerHost.LOG_FILE_BYTES)));
        assertTrue(committed("slow", FLOOD) > first);
        assertEquals(0, committed("billing", ORDERS));
        assertEquals(sent, east.consume(sent.size()));
    }

    @ParameterizedTest
    @CsvSource({"92, 65536", "99, 8000000"}) // with room for a new reserve, and without
    void theCommandWorksOnADiskWhoseReserveIsGone(int percent, int reserveBytes) {
        start();
        flood(FLOOD);
        fillTo(percent);
        assertRefused(FLOOD);
        east.admin("updateBrokerConfig -c Cluster -k diskSpaceReserve -v " + reserveBytes);
        pass(5);

        east.admin("freeDisk -t Flood --dropUnconsumed");

        awaitDeleted();
    }

    @Test
    void aListenerCanCatchUpAfterTheReserveWasUsed() {
        start();
        east.send("Invoices", "first");
        catchUp("printer", "Invoices");
        send(east, 10);
        commit("billing", ORDERS, 0);
        floodThatIsRead();
        consumer("billing", "10.0.0.1@7#1", "CLUSTERING", ORDERS);
        Caller listener = producer("10.0.0.1@7#2");
        fillTo(92);
        assertRefused("Invoices");

        east.admin("updateBrokerConfig -c Cluster -k diskSpaceReserve -v 65536");
        pass(5);

        assertEquals(ResponseCode.SUCCESS, invoice(listener));
    }

    @Test
    void theDoctorNamesWhoHoldsTheOldestFile() {
        start();
        send(east, 10);
        commit("billing", ORDERS, 0);
        flood(FLOOD);
        fillTo(84);
        east.admin("updateBrokerConfig -c Cluster -k fileReservedTime -v 720");
        String ahead = east.run("doctor").output().replaceAll("\\s+", " ");
        assertContains("sends are refused in 2 d", ahead);
        assertContains("Group billing holds the oldest file", ahead);
        double room = master.gauge("apogee_unread_room_bytes").get(0);
        assertEquals(0.01, room / (1 << 30), 0.0001);
        fillTo(87);
        assertRefused(FLOOD);
        assertEquals(List.of(1.0), master.gauge("apogee_refused_topics"));

        String said = east.run("doctor").output().replaceAll("\\s+", " ");

        assertContains("Group billing holds the oldest file", said);
        assertContains("topics are refused: Flood", said);
        assertContains("freeDisk", said);
    }

    @Test
    void aWrittenSettingKeepsItsMeaning() {
        start("cleanFileForciblyEnable=false");
        floodThatIsRead();
        fillTo(87);
        assertKept();

        flood("Unread");
        east.admin("updateBrokerConfig -c Cluster -k cleanFileForciblyEnable -v true");
        until(() -> logStart() >= 4L * BrokerHost.LOG_FILE_BYTES);
    }

    /** {@code -Ddisk.topics=3000} plays it at that size. */
    @Test
    void theCostOfTheRuleDoesNotGrowWithTheLog() {
        int topics = Integer.getInteger("disk.topics", 50);
        start();
        for (int i = 0; i < topics; i++) {
            String name = "T" + i;
            east.send(name, "unread");
            until(
                    () ->
                            ask(RequestCode.UPDATE_CONSUMER_OFFSET, commitOf("G" + name, name, 0))
                                            .code()
                                    == ResponseCode.SUCCESS);
        }
        flood(FLOOD);
        fillTo(87);
        long young = pagesInTenSeconds();

        fillTo(50);
        pass(2);
        for (int i = 0; i < 8; i++) {
            flood(FLOOD);
        }
        fillTo(87);

        long most = Math.max(young, pagesInTenSeconds());
        assertTrue(most <= 10, most + " pages are read although no group has moved");
    }

    private long pagesInTenSeconds() {
        pass(3);
        master.disk().emptyCache();
        master.disk().meter().start();
        assertKept();
        return master.disk()
                .meter()
                .count(DiskMeter.Work.PAGES_MISSED, it -> it.thread().contains("retention"));
    }

    // ---- the steps

    private void start() {
        master = east.start("a", DEFAULT);
    }

    private void start(String setting) {
        master = east.start("a", DEFAULT, setting);
    }

    private void fillTo(int percent) {
        master.disk().fillTo(percent);
    }

    /** Two log files and a little more. */
    private void flood(String topic) {
        long end = east.status(master).logEnd() + 2L * BrokerHost.LOG_FILE_BYTES;
        while (east.status(master).logEnd() < end + 8000) {
            east.send(topic, PAGE);
        }
    }

    private void floodThatIsRead() {
        flood(FLOOD);
        catchUp("drain", FLOOD);
    }

    private void catchUp(String group, String topic) {
        commit(group, topic, east.messages(master, topic));
    }

    private void commit(String group, String topic, long offset) {
        east.messages(master, topic);
        if (!group.equals("TOOLS_CONSUMER")) {
            east.admin("updateSubGroup -c Cluster -g " + group);
        }
        store(
                RemotingCommand.request(
                        RequestCode.UPDATE_CONSUMER_OFFSET, commitOf(group, topic, offset)));
    }

    private static CommandHeader commitOf(String group, String topic, long offset) {
        return out -> {
            queue(group, topic).write(out);
            out.put("commitOffset", offset);
        };
    }

    private long committed(String group, String topic) {
        return ask(RequestCode.QUERY_CONSUMER_OFFSET, queue(group, topic))
                .fields()
                .requireLong("offset");
    }

    private static CommandHeader queue(String group, String topic) {
        return out -> {
            out.put("consumerGroup", group);
            out.put("topic", topic);
            out.put("queueId", 0);
        };
    }

    private CommandHeader pop(String topic, String group) {
        return out -> {
            queue(group, topic).write(out);
            out.put("maxMsgNums", 1);
            out.put("invisibleTime", 600_000);
            out.put("pollTime", 0);
            out.put("bornTime", SimulatedProcess.millisAt(time));
            out.put("initMode", 0);
        };
    }

    private Caller consumer(String group, String clientId, String model, String topic) {
        return join(
                """
                {"clientID":"%s","consumerDataSet":[{"groupName":"%s","consumeType":"CONSUME_PASSIVELY","messageModel":"%s",
                "consumeFromWhere":"CONSUME_FROM_FIRST_OFFSET","subscriptionDataSet":[{"topic":"%s","subString":"*","subVersion":1}]}]}
                """
                        .formatted(clientId, group, model, topic));
    }

    private Caller producer(String clientId) {
        return join(
                "{\"clientID\":\"" + clientId + "\",\"producerDataSet\":[{\"groupName\":\"p\"}]}");
    }

    private Caller join(String heartbeat) {
        Caller client = east.newClient(ProcessorTable.builder().build());
        var request =
                RemotingCommand.request(
                        RequestCode.HEART_BEAT,
                        CommandHeader.EMPTY,
                        heartbeat.getBytes(StandardCharsets.UTF_8));
        assertEquals(ResponseCode.SUCCESS, east.call(client, master.address(), request).code());
        return client;
    }

    private int invoice(Caller from) {
        return east.call(from, master.address(), east.message("Invoices", Map.of(), "due")).code();
    }

    private RemotingCommand ask(int code, CommandHeader header) {
        return east.call(master.address(), code, header);
    }

    private void store(RemotingCommand request) {
        RemotingCommand answer = east.call(master.address(), request);
        assertEquals(ResponseCode.SUCCESS, answer.code(), answer.remark());
    }

    private void assertRefused(String topic, String... parts) {
        eventually(
                () -> {
                    var answer =
                            east.call(master.address(), east.message(topic, Map.of(), "P999999"));
                    if (answer.code() == ResponseCode.SUCCESS && topic.equals(ORDERS)) {
                        sent.add("P999999");
                    }
                    assertEquals(ResponseCode.SERVICE_NOT_AVAILABLE, answer.code());
                    List.of(parts).forEach(it -> assertContains(it, answer.remark()));
                });
    }

    private void assertKept() {
        pass(10); // rounds of retention
        assertEquals(0, logStart(), "a file is deleted");
    }

    private void awaitDeleted() {
        eventually(() -> assertFalse(master.disk().has(BrokerHost.logFile(0)), "the file stays"));
    }

    private long logStart() {
        return Long.parseLong(east.rows(master).get("commitLogMinOffset"));
    }
}
