package io.apogeemq.simulation;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.message.MessageProperties;
import io.apogeemq.common.message.RecordDecoder;
import io.apogeemq.common.message.TransactionType;
import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.common.topic.TopicKind;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.HeaderFields;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.copyjob.CopyJobRequestHeader;
import io.apogeemq.remoting.protocol.copyjob.CopyOrder;
import io.apogeemq.remoting.protocol.copyjob.CopyRange;
import io.apogeemq.remoting.protocol.lock.LockBatchRequestBody;
import io.apogeemq.remoting.protocol.pop.ChangeInvisibleTimeRequestHeader;
import io.apogeemq.remoting.protocol.pull.PullMessageRequestHeader;
import io.apogeemq.remoting.protocol.pull.PullSysFlag;
import io.apogeemq.remoting.protocol.redrive.DeadLetterFilter;
import io.apogeemq.remoting.protocol.redrive.RedriveOrder;
import io.apogeemq.remoting.protocol.redrive.RedriveRequestHeader;
import io.apogeemq.remoting.protocol.retry.ConsumerSendMsgBackRequestHeader;
import io.apogeemq.remoting.protocol.topic.TopicConfigList;
import io.apogeemq.simulation.GroupMember.Verdict;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** An application that uses each feature which keeps state, round after round, and so gives a log its history. */
final class Shop {
    private static final String ORDERS = Producers.TOPIC;
    private static final String BULK = "Bulk";
    private static final String QUIET = "Quiet";
    private static final String COPIES = "Copies";
    private static final String FILLING = "x".repeat(3000);
    private static final int TRANSACTIONS_A_ROUND = 16;
    private static final long HOUR_MILLIS = 3_600_000;
    private static final Map<String, String> HALF =
            Map.of("TRAN_MSG", "true", "PGROUP", Producers.GROUP);
    private static final Pairing DEDUPLICATED =
            new Pairing(List.of(TopicKind.DEDUPLICATED), Consumption.PULL);

    private final ScriptedCluster cluster;
    private final RoutedClient client;
    private final Map<Pairing, GroupMember> members = new LinkedHashMap<>();
    private int rounds;
    private int sent;
    private long orderOffset;

    Shop(ScriptedCluster cluster) {
        this.cluster = cluster;
        this.client = cluster.newClient();
        Stream.of(ORDERS, BULK, QUIET, COPIES).forEach(it -> setTopic(TopicConfig.of(it, 1, 1, 6)));
        Pairing.singleKinds().forEach(it -> join(new Pairing(it, Consumption.PULL)));
        Pairing.allOf(List.of()).stream()
                .filter(it -> !it.consumption().usesGateway())
                .forEach(this::join);
        join(new Pairing(List.of(TopicKind.LITE), Consumption.LITE_POP));
        // A window counts as unfinished work, so it must be shorter than any history.
        setTopic(DEDUPLICATED.topicConfig().withAttributes(Map.of("+dedup.window", "2s")));
    }

    private void join(Pairing pairing) {
        succeed(pairing::topicCreation);
        succeed(() -> pairing.groupCreation(GroupMember.MAX_RETRIES));
        var member =
                new GroupMember(
                        client,
                        pairing.consumption(),
                        pairing.group(),
                        pairing.source(),
                        any -> List.of(new GroupMember.Master(BrokerHost.NAME, address(), 1)));
        Set<Numbered> seen = new HashSet<>();
        boolean retries =
                pairing.kinds().isEmpty()
                        && !pairing.consumption().isOrdered()
                        && !pairing.consumption().isLight();
        member.listen(
                it ->
                        retries && it.number() % 3 == 0 && seen.add(it)
                                ? Verdict.FAILED
                                : Verdict.DONE);
        members.put(pairing, member);
    }

    /** Begins work of each kind that outlasts the test. */
    void leaveUnfinished() {
        send(ORDERS, Map.of("TIMER_DELAY_MS", Long.toString(HOUR_MILLIS)), "");
        send(ORDERS, Map.of("DELAY", "18"), "");
        send(ORDERS, Map.of("TRAN_MSG", "true", "PGROUP", "gone"), "");

        send(ORDERS, Map.of(), "");
        cluster.pass(1);
        var receipt = cluster.pop(cluster.leader(), false).get(0).receipt();
        succeed(
                RequestCode.CHANGE_MESSAGE_INVISIBLETIME,
                ChangeInvisibleTimeRequestHeader.of(
                        ScriptedCluster.POP_GROUP, ORDERS, receipt, HOUR_MILLIS),
                new byte[0]);

        send(QUIET, Map.of(), "");
        var order =
                new CopyOrder(
                        "job",
                        BrokerHost.NAME,
                        QUIET,
                        COPIES,
                        false,
                        List.of(CopyRange.following(0)),
                        CopyOrder.UNLIMITED);
        succeed(
                RequestCode.COPY_JOB,
                new CopyJobRequestHeader(CopyJobRequestHeader.START, ""),
                order.toJson());
    }

    /** Uses each feature once. All of that is finished a few seconds later. */
    void round() {
        int round = rounds++;
        for (Pairing pairing : members.keySet()) {
            Supplier<List<RemotingCommand>> sends =
                    () -> pairing.sends(Numbered.batch(0, round), 0, client.millis());
            IntStream.range(0, sends.get().size()).forEach(i -> succeed(() -> sends.get().get(i)));
        }
        send(ORDERS, Map.of("TIMER_DELAY_MS", "500"), "");
        send(ORDERS, Map.of("DELAY", "1"), "");
        for (int i = 0; i < TRANSACTIONS_A_ROUND; i++) {
            HeaderFields half = send(ORDERS, HALF, "");
            client.oneway(
                    address(),
                    Producers.end(
                            ORDERS,
                            half.requireLong("queueOffset"),
                            physicalOffset(half),
                            lastName(),
                            false));
        }
        long poison = physicalOffset(send(BULK, Map.of(), ""));
        succeed(
                RequestCode.CONSUMER_SEND_MSG_BACK,
                new ConsumerSendMsgBackRequestHeader(
                        poison, Reader.GROUP, -1, lastName(), BULK, false, -1),
                new byte[0]);
        var lock =
                new LockBatchRequestBody(
                        Reader.GROUP,
                        "member",
                        List.of(new MessageQueue(ORDERS, BrokerHost.NAME, 0)),
                        false);
        succeed(RequestCode.LOCK_BATCH_MQ, CommandHeader.EMPTY, lock.toJson());
        setTopic(TopicConfig.of(BULK, 1 + round % 2, 1 + round % 2, 6));
        members.values().forEach(GroupMember::work);
    }

    void redriveDeadLetters() {
        var order = new RedriveOrder(Reader.GROUP, DeadLetterFilter.ALL, BULK, 1000, false);
        succeed(
                RequestCode.REDRIVE_DEAD_LETTERS,
                new RedriveRequestHeader(RedriveRequestHeader.START, Reader.GROUP),
                order.toJson());
    }

    /** Sends plain messages until the log has a further file. */
    void fillFile() {
        long file = fileOfFilling();
        long now;
        do {
            now = fileOfFilling();
        } while (now == file);
    }

    void fillQuarterOfFile() {
        long inFile;
        do {
            inFile = sendFilling() % BrokerHost.LOG_FILE_BYTES;
        } while (inFile < BrokerHost.LOG_FILE_BYTES / 4);
    }

    private long fileOfFilling() {
        return sendFilling() / BrokerHost.LOG_FILE_BYTES;
    }

    private long sendFilling() {
        return physicalOffset(send(BULK, Map.of("KEYS", "key" + sent), FILLING));
    }

    /** Waits until each group has all its messages, also the retries. */
    void finishRounds() {
        members.forEach(
                (pairing, member) ->
                        cluster.await(
                                pairing + " has all",
                                () -> {
                                    member.work();
                                    return Set.copyOf(member.processed).size() == 3 * rounds;
                                }));
    }

    /** Waits for a send. Returns how much later a timer, a retry's delay and a check of a transaction have worked too. */
    long nanosUntilAllFlows() {
        orderOffset = send(ORDERS, Map.of(), "").requireLong("queueOffset");
        long began = cluster.time.now();
        Set<String> awaited = new TreeSet<>();
        for (var kind : List.of(Map.of("TIMER_DELAY_MS", "500"), Map.of("DELAY", "1"), HALF)) {
            send(ORDERS, kind, "");
            awaited.add(lastName());
        }
        cluster.await(
                awaited + " have come",
                () -> {
                    client.heartbeat(address(), Producers.HEARTBEAT);
                    nextOrders().forEach(awaited::remove);
                    return awaited.isEmpty();
                });
        return cluster.time.now() - began;
    }

    /** Reads the oldest messages, which takes as much in any log. */
    void readOldMessages() {
        var pull =
                new PullMessageRequestHeader(
                        Reader.GROUP,
                        BULK,
                        0,
                        0,
                        32,
                        PullSysFlag.SUBSCRIPTION,
                        0,
                        0,
                        "*",
                        0,
                        "TAG",
                        Integer.MAX_VALUE,
                        -1,
                        "");
        succeed(RequestCode.PULL_MESSAGE, pull, new byte[0]);
    }

    /** Commits and follows the broker's offsets, since a power cut sends groups back. */
    private List<String> nextOrders() {
        Optional<RemotingCommand> answer =
                client.call(
                        address(),
                        Reader.request(Reader.GROUP, orderOffset, PullSysFlag.COMMIT_OFFSET));
        answer.ifPresent(it -> orderOffset = it.fields().longOr("nextBeginOffset", orderOffset));
        return answer.stream()
                .flatMap(it -> RecordDecoder.decodeAll(it.bodyBytes()).stream())
                .map(Reader::nameOf)
                .toList();
    }

    private HeaderFields send(String topic, Map<String, String> properties, String filling) {
        sent++;
        var all = MessageProperties.builder().put("UNIQ_KEY", lastName());
        new TreeMap<>(properties).forEach(all::put);
        int sysFlag = properties.containsKey("TRAN_MSG") ? TransactionType.PREPARED.bits() : 0;
        return succeed(
                () ->
                        Producers.request(
                                topic, client.millis(), sysFlag, all, lastName() + filling));
    }

    private String lastName() {
        return "S" + (100_000 + sent);
    }

    private static long physicalOffset(HeaderFields receipt) {
        return Long.parseLong(receipt.requireString("msgId").substring(16), 16);
    }

    private void setTopic(TopicConfig topic) {
        succeed(
                RequestCode.UPDATE_AND_CREATE_TOPIC_LIST,
                CommandHeader.EMPTY,
                new TopicConfigList(List.of(topic)).toJson());
    }

    private void succeed(int code, CommandHeader header, byte[] body) {
        succeed(() -> RemotingCommand.request(code, header, body));
    }

    private HeaderFields succeed(Supplier<RemotingCommand> request) {
        for (int tries = 1; ; tries++) {
            Optional<RemotingCommand> answer = client.call(address(), request.get());
            if (answer.filter(RoutedClient::isSuccess).isPresent()) {
                return answer.get().fields();
            }
            assertTrue(
                    tries < 200,
                    () -> request.get() + " fails: " + answer.map(RemotingCommand::remark));
            cluster.time.sleep(100 * Timeline.MILLISECOND);
        }
    }

    private String address() {
        return cluster.leader().address();
    }
}
