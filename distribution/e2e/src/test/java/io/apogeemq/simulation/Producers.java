package io.apogeemq.simulation;

import io.apogeemq.common.message.MessageProperties;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.common.message.TransactionType;
import io.apogeemq.remoting.client.Caller;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.HeaderFields;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.send.SendMessageRequestHeader;
import io.apogeemq.remoting.protocol.transaction.EndTransactionRequestHeader;
import io.apogeemq.remoting.server.ConnectionListener;
import io.apogeemq.remoting.server.ProcessorTable;
import io.apogeemq.remoting.server.Reply;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends plain, delayed, timed and transactional messages, each once. A producer stays with its broker
 * as long as that acknowledges, as if its route were never updated.
 */
final class Producers {
    static final String TOPIC = "Orders";
    static final int NAME_LENGTH = 7;

    private static final Logger log = LoggerFactory.getLogger(Producers.class);
    static final String GROUP = "producers";
    private static final int PRODUCERS = 3;
    private static final int KEYS = 11;
    static final byte[] HEARTBEAT = heartbeatOf("producer");

    private enum Kind {
        PLAIN,
        DELAYED,
        TIMED,
        COMMITTED,
        ROLLED_BACK;

        boolean isHalf() {
            return this == COMMITTED || this == ROLLED_BACK;
        }
    }

    private final Timeline time;
    private final SimulatedProcess process;
    private final Caller client;
    private final List<BrokerHost> brokers;
    private final Promises promises;
    private final boolean setsKeys;
    private int sent;
    private long lastSuccessAt; // when that message was sent
    private boolean isStopped;

    Producers(
            Timeline time,
            Network network,
            List<BrokerHost> brokers,
            Promises promises,
            boolean setsKeys) {
        this.setsKeys = setsKeys;
        this.time = time;
        this.brokers = brokers;
        this.promises = promises;
        this.process = new SimulatedProcess(time, network, "127.0.4.1");
        ProcessorTable checks =
                ProcessorTable.builder()
                        .on(RequestCode.CHECK_TRANSACTION_STATE, Producers::answerCheck)
                        .build();
        this.client = new SimulatedClient(process, network, checks, ConnectionListener.NONE);
    }

    void start() {
        for (int i = 0; i < PRODUCERS; i++) {
            send(time.anyOf(brokers));
        }
        heartbeat();
    }

    void stop() {
        isStopped = true;
    }

    long lastSuccessAt() {
        return lastSuccessAt;
    }

    /** Empty for some messages. */
    static String keyOf(String name) {
        int key = Integer.parseInt(name.substring(1)) % KEYS;
        return key == 0 ? "" : "key" + key;
    }

    static boolean isRolledBack(String name) {
        return name.startsWith("R");
    }

    static byte[] heartbeatOf(String clientId) {
        return """
        {"clientID":"%s","consumerDataSet":[],"producerDataSet":[{"groupName":"producers"}]}
        """
                .formatted(clientId)
                .getBytes(StandardCharsets.US_ASCII);
    }

    private void heartbeat() {
        client.oneway(
                promises.master().address(),
                RemotingCommand.request(RequestCode.HEART_BEAT, CommandHeader.EMPTY, HEARTBEAT));
        process.after(Timeline.SECOND, this::heartbeat);
    }

    private void send(BrokerHost broker) {
        if (isStopped) {
            return;
        }
        Kind kind = time.oneIn(2) ? Kind.PLAIN : time.anyOf(List.of(Kind.values()));
        String name = kind.name().charAt(0) + Integer.toString(100_000 + sent++);
        long sentAt = time.now();
        client.call(broker.address(), request(kind, name), Duration.ofSeconds(3))
                .whenComplete(
                        (response, failure) -> {
                            boolean isOk =
                                    failure == null && response.code() == ResponseCode.SUCCESS;
                            if (isOk) {
                                process.run(
                                        () ->
                                                acknowledged(
                                                        broker,
                                                        kind,
                                                        name,
                                                        sentAt,
                                                        response.fields()));
                            }
                            process.after(
                                    time.upTo(Timeline.SECOND),
                                    () -> send(isOk ? broker : time.anyOf(brokers)));
                        });
    }

    private RemotingCommand request(Kind kind, String name) {
        Map<String, String> properties =
                new TreeMap<>(
                        switch (kind) {
                            case PLAIN -> Map.of();
                            case DELAYED -> Map.of("DELAY", "1");
                            case TIMED ->
                                    Map.of(
                                            "TIMER_DELAY_MS",
                                            Integer.toString(time.random().nextInt(1, 2000)));
                            case COMMITTED, ROLLED_BACK ->
                                    Map.of("TRAN_MSG", "true", "PGROUP", GROUP);
                        });
        MessageProperties.Builder all = MessageProperties.builder().put("UNIQ_KEY", name);
        properties.forEach(all::put);
        if (setsKeys && !keyOf(name).isEmpty()) {
            all.put(PropertyKeys.SHARDING_KEY, keyOf(name));
        }
        int sysFlag = kind.isHalf() ? TransactionType.PREPARED.bits() : 0;
        return request(process.millis(), sysFlag, all, name + "x".repeat((int) time.upTo(3000)));
    }

    static RemotingCommand request(
            long bornMillis, int sysFlag, MessageProperties.Builder properties, String body) {
        return request(TOPIC, bornMillis, sysFlag, properties, body);
    }

    static RemotingCommand request(
            String topic,
            long bornMillis,
            int sysFlag,
            MessageProperties.Builder properties,
            String body) {
        SendMessageRequestHeader header =
                new SendMessageRequestHeader(
                        GROUP,
                        topic,
                        "TBW102",
                        1,
                        0,
                        sysFlag,
                        bornMillis,
                        0,
                        0,
                        false,
                        SendMessageRequestHeader.NO_LIMIT,
                        false,
                        BrokerHost.NAME);
        return RemotingCommand.request(
                RequestCode.SEND_MESSAGE_V2,
                header.asV2(properties.build().encode()),
                body.getBytes(StandardCharsets.US_ASCII));
    }

    private void acknowledged(
            BrokerHost broker, Kind kind, String name, long sentAt, HeaderFields receipt) {
        long physicalOffset = Long.parseLong(receipt.requireString("msgId").substring(16), 16);
        log.info("acknowledged {} by={} at={}", name, broker, physicalOffset);
        lastSuccessAt = Math.max(lastSuccessAt, sentAt);
        promises.acknowledged(name, physicalOffset, sentAt);
        if (kind.isHalf()) {
            RemotingCommand end =
                    end(TOPIC, receipt.requireLong("queueOffset"), physicalOffset, name, false);
            process.after(time.upTo(Timeline.SECOND), () -> client.oneway(broker.address(), end));
        }
    }

    static void answerCheck(RemotingCommand request, Reply reply) {
        HeaderFields half = request.fields();
        reply.connection()
                .oneway(
                        end(
                                half.requireString("topic"),
                                half.requireLong("tranStateTableOffset"),
                                half.requireLong("commitLogOffset"),
                                half.requireString("msgId"),
                                true));
    }

    static RemotingCommand end(
            String topic, long queueOffset, long physicalOffset, String name, boolean isChecked) {
        return RemotingCommand.request(
                RequestCode.END_TRANSACTION,
                new EndTransactionRequestHeader(
                        topic,
                        GROUP,
                        queueOffset,
                        physicalOffset,
                        isRolledBack(name)
                                ? EndTransactionRequestHeader.ROLLBACK
                                : EndTransactionRequestHeader.COMMIT,
                        isChecked,
                        name,
                        name));
    }
}
