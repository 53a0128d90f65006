package io.apogeemq.broker;

import static io.apogeemq.common.Deadlines.PATIENCE;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.broker.config.BrokerConfigKeys;
import io.apogeemq.broker.pull.PullConfig;
import io.apogeemq.broker.registration.RegistrationConfig;
import io.apogeemq.common.MissedDeadline;
import io.apogeemq.common.budget.Holding;
import io.apogeemq.common.budget.MemoryBudget;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.message.RecordDecoder;
import io.apogeemq.remoting.client.ClientConfig;
import io.apogeemq.remoting.client.RemotingClient;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.machine.Machine;
import io.apogeemq.remoting.protocol.heartbeat.SubscriptionData;
import io.apogeemq.remoting.protocol.namesrv.KvTable;
import io.apogeemq.remoting.protocol.offset.GetMaxOffsetRequestHeader;
import io.apogeemq.remoting.protocol.pull.PullMessageRequestHeader;
import io.apogeemq.remoting.protocol.pull.PullSysFlag;
import io.apogeemq.remoting.protocol.send.SendMessageRequestHeader;
import io.apogeemq.remoting.protocol.topic.CreateTopicRequestHeader;
import io.apogeemq.remoting.server.ConnectionListener;
import io.apogeemq.remoting.server.ProcessorTable;
import io.apogeemq.remoting.transport.EventLoops;
import io.apogeemq.store.StoreConfig;
import io.apogeemq.store.file.StoreFiles;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** A broker on free ports with its files in the test's directory, and a client connected to it. */
public final class BrokerFixture implements AutoCloseable {
    public static final int MAX_MESSAGE_BYTES = 512 * 1024;

    /** Shorter than the tests' long polls of a minute, so that a lost wake-up is noticed. */
    private static final Duration PARKED_WAIT = Duration.ofSeconds(30);

    private static final Set<Integer> WAITS_FOR_MESSAGES =
            Set.of(
                    RequestCode.PULL_MESSAGE,
                    RequestCode.LITE_PULL_MESSAGE,
                    RequestCode.POP_MESSAGE,
                    RequestCode.POP_LITE_MESSAGE,
                    RequestCode.NOTIFICATION);

    private final EventLoops loops = new EventLoops("test-io", 2, EventLoops.Transport.AUTO);
    private final RemotingClient client =
            new RemotingClient(
                    ClientConfig.DEFAULT, loops, ProcessorTable.NONE, ConnectionListener.NONE);
    private final Path directory;
    private final UnaryOperator<BrokerConfig> change;
    private final StoreFiles files;
    private final String[] settings;
    private final AtomicLong skippedMillis = new AtomicLong();
    private volatile long lastMillis = Long.MAX_VALUE;
    private volatile boolean isClockRight = true;
    private BrokerServer broker;

    /** Starts a broker; settings are {@code key=value} words. */
    public BrokerFixture(Path directory, String... settings) {
        this(StoreFiles.onDisk(), directory, settings);
    }

    /** Starts a broker with store settings that have no key. */
    public BrokerFixture(
            UnaryOperator<StoreConfig> storeChange, Path directory, String... settings) {
        this(storeChange, StoreFiles.onDisk(), directory, settings);
    }

    /** Starts a broker with another file system. */
    public BrokerFixture(StoreFiles files, Path directory, String... settings) {
        this(files, UnaryOperator.identity(), directory, settings);
    }

    /** Starts a broker with both. */
    public BrokerFixture(
            UnaryOperator<StoreConfig> storeChange,
            StoreFiles files,
            Path directory,
            String... settings) {
        this(files, config -> config.withStore(storeChange), directory, settings);
    }

    /** Starts a broker with pull limits that have no key. */
    public BrokerFixture(Path directory, UnaryOperator<PullConfig> pulls) {
        this(StoreFiles.onDisk(), config -> config.withPull(pulls.apply(config.pull())), directory);
    }

    /** Starts a broker that renews and repeats its registrations a hundred times as often. */
    public static BrokerFixture registeringOften(Path directory, String... settings) {
        return new BrokerFixture(
                StoreFiles.onDisk(),
                config -> config.withRegistration(BrokerFixture::hundredTimesAsOften),
                directory,
                settings);
    }

    /** Starts a broker that replaces no checkpoint and no table while it runs, so a test can copy its files. */
    public static BrokerFixture toBeCopied(StoreFiles files, Path directory, String... settings) {
        return new BrokerFixture(
                store -> store.toBuilder().checkpointInterval(Duration.ofHours(1)).build(),
                files,
                directory,
                Stream.concat(Stream.of("flushConsumerOffsetInterval=1h"), Stream.of(settings))
                        .toArray(String[]::new));
    }

    private static RegistrationConfig hundredTimesAsOften(RegistrationConfig usual) {
        return new RegistrationConfig(
                usual.nameServers(),
                usual.period().dividedBy(100),
                usual.timeout(),
                usual.firstRetry().dividedBy(100),
                usual.lastRetry().dividedBy(100));
    }

    private BrokerFixture(
            StoreFiles files,
            UnaryOperator<BrokerConfig> change,
            Path directory,
            String... settings) {
        this.change = change;
        this.files = files;
        this.directory = directory;
        this.settings = settings;
        this.broker = started();
    }

    /** The settings of a broker in that directory. */
    public static BrokerConfig config(Path directory, String... settings) {
        List<String> words =
                new ArrayList<>(
                        List.of(
                                "listenPort=0",
                                "brokerIP1=127.0.0.1",
                                "bindAddress=127.0.0.1",
                                "brokerName=brk-a",
                                "brokerClusterName=SampleCluster",
                                "maxMessageSize=" + MAX_MESSAGE_BYTES,
                                "mappedFileSizeCommitLog=" + (8 << 20),
                                "mappedFileSizeConsumeQueue=20000",
                                "diskSpaceReserve=64k",
                                "maxHashSlotNum=1000",
                                "maxIndexNum=4000"));
        words.addAll(List.of(settings));
        return BrokerConfig.of(
                BrokerConfigKeys.SCHEMA.resolver().words(words).resolve(),
                Optional.empty(),
                directory);
    }

    private BrokerServer started() {
        BrokerServer server =
                new BrokerServer(
                        change.apply(config(directory, settings)),
                        Machine.of(loops, new SkippingClock()).awaitingDispatch(),
                        files);
        server.start();
        return server;
    }

    /** Restarts the broker with the same directory on other ports. */
    public void restart() {
        broker.close();
        broker = started();
    }

    /** The same without both brokers in the heap. If the start fails, the fixture is of no more use. */
    public void restartInLittleHeap() {
        broker.close();
        broker = null;
        broker = started();
    }

    /** Sets the broker's time of day forward. */
    public void skip(Duration time) {
        skippedMillis.addAndGet(time.toMillis());
    }

    /** The broker's time of day stands still when it reaches this. */
    public void stopClockAt(long millis) {
        lastMillis = millis;
    }

    /** Stops the broker, and starts it again as if that time had passed. */
    public void restartAfter(Duration time) {
        broker.close();
        skip(time);
        broker = started();
    }

    /** From now on, skipped time has not passed: it is a jump of the clock. */
    public void distrustClock() {
        isClockRight = false;
    }

    private final class SkippingClock implements Clock {
        @Override
        public boolean isAlwaysRight() {
            return isClockRight;
        }

        @Override
        public long millis() {
            return Math.min(lastMillis, System.currentTimeMillis() + skippedMillis.get());
        }

        @Override
        public long nanoTime() {
            return System.nanoTime();
        }
    }

    public BrokerServer broker() {
        return broker;
    }

    public String address() {
        return broker.address();
    }

    public MemoryBudget budget() {
        return loops.budget();
    }

    /** Number of waiting pulls. */
    public int parkedPulls() {
        return broker.parkedPulls();
    }

    public RemotingClient client() {
        return client;
    }

    public EventLoops loops() {
        return loops;
    }

    /** Sends a request; the answer is a copy that needs no release. */
    public CompletableFuture<Answer> callAsync(RemotingCommand request) {
        return callAsync(client, request);
    }

    /** As {@link #callAsync(RemotingCommand)}, over the connection of another client. */
    public CompletableFuture<Answer> callAsync(RemotingClient from, RemotingCommand request) {
        Duration timeout = WAITS_FOR_MESSAGES.contains(request.code()) ? PARKED_WAIT : PATIENCE;
        return from.call(address(), request, timeout).thenApply(Answer::of);
    }

    public Answer call(RemotingCommand request) {
        return WAITS_FOR_MESSAGES.contains(request.code())
                ? get(callAsync(request))
                : answerTo(callAsync(request));
    }

    public Answer call(int code, CommandHeader header) {
        return call(RemotingCommand.request(code, header));
    }

    private static Answer answerTo(CompletableFuture<Answer> call) {
        try {
            return call.orTimeout(PATIENCE.toSeconds(), TimeUnit.SECONDS).join();
        } catch (CompletionException e) {
            if (e.getCause() instanceof TimeoutException) {
                throw new MissedDeadline("no answer within " + PATIENCE, e);
            }
            throw e;
        }
    }

    /** The future may wait for a message, so a timeout is no {@link MissedDeadline}. */
    public static <T> T get(CompletableFuture<T> future) {
        try {
            return future.get(PARKED_WAIT.toSeconds(), TimeUnit.SECONDS);
        } catch (Exception e) {
            throw new AssertionError("no answer", e);
        }
    }

    /** Changes settings as an administrator does. */
    public void set(String... changes) {
        set(CommandHeader.EMPTY, changes);
    }

    /** The same, also if that costs unconsumed messages. */
    public void setAndDrop(String... changes) {
        set(out -> out.put("dropUnconsumed", true), changes);
    }

    private void set(CommandHeader header, String... changes) {
        byte[] lines = String.join("\n", changes).getBytes(StandardCharsets.UTF_8);
        Answer answer =
                call(RemotingCommand.request(RequestCode.UPDATE_BROKER_CONFIG, header, lines));
        assertEquals(0, answer.code(), answer.remark());
    }

    /** Creates a topic as an administrator does. */
    public Answer createTopic(String topic, int queues, int perm) {
        return createTopic(topic, queues, perm, "");
    }

    /** It may also remove queues that have unconsumed messages. */
    public Answer createTopic(String topic, int queues, int perm, String attributes) {
        return call(
                RequestCode.UPDATE_AND_CREATE_TOPIC,
                new CreateTopicRequestHeader(
                        topic,
                        "TBW102",
                        queues,
                        queues,
                        perm,
                        "SINGLE_TAG",
                        0,
                        false,
                        attributes,
                        true));
    }

    /** The header of a send, as clients build it. */
    public static SendMessageRequestHeader sendHeader(String topic, int queueId) {
        return new SendMessageRequestHeader(
                "PG",
                topic,
                "TBW102",
                4,
                queueId,
                0,
                System.currentTimeMillis(),
                0,
                0,
                false,
                SendMessageRequestHeader.NO_LIMIT,
                false,
                "brk-a");
    }

    public CompletableFuture<Answer> sendAsync(
            SendMessageRequestHeader header, String properties, byte[] body) {
        int code = header.batch() ? RequestCode.SEND_BATCH_MESSAGE : RequestCode.SEND_MESSAGE_V2;
        return callAsync(RemotingCommand.request(code, header.asV2(properties), body));
    }

    public Answer send(String topic, int queueId, String properties, byte[] body) {
        return answerTo(sendAsync(sendHeader(topic, queueId), properties, body));
    }

    public Answer send(String topic, int queueId, String properties) {
        return send(topic, queueId, properties, "hello".getBytes(StandardCharsets.UTF_8));
    }

    public Answer send(String topic, int queueId) {
        return send(topic, queueId, "");
    }

    /** A pull that includes its subscription. */
    public static PullMessageRequestHeader pullHeader(
            String topic, int queueId, long offset, String type, String subscription) {
        return pullHeader(topic, queueId, offset, PullSysFlag.SUBSCRIPTION, 0, type, subscription);
    }

    public static PullMessageRequestHeader pullHeader(
            String topic,
            int queueId,
            long offset,
            int sysFlag,
            long suspendMillis,
            String type,
            String subscription) {
        return new PullMessageRequestHeader(
                "CG",
                topic,
                queueId,
                offset,
                32,
                sysFlag,
                0,
                suspendMillis,
                subscription,
                0,
                type,
                Integer.MAX_VALUE,
                -1,
                "");
    }

    public Answer pull(String topic, int queueId, long offset, String tags) {
        return call(
                RequestCode.PULL_MESSAGE,
                pullHeader(topic, queueId, offset, SubscriptionData.TAG, tags));
    }

    public Answer pull(String topic, int queueId, long offset) {
        return pull(topic, queueId, offset, "*");
    }

    /** A pull that waits. */
    public CompletableFuture<Answer> pullWaiting(
            String topic, int queueId, long offset, long suspendMillis, String tags) {
        return callAsync(
                RemotingCommand.request(
                        RequestCode.PULL_MESSAGE,
                        pullHeader(
                                topic,
                                queueId,
                                offset,
                                PullSysFlag.SUBSCRIPTION | PullSysFlag.SUSPEND,
                                suspendMillis,
                                SubscriptionData.TAG,
                                tags)));
    }

    /** The end of the queue as consumers see it. */
    public long maxOffset(String topic, int queueId) {
        return call(RequestCode.GET_MAX_OFFSET, new GetMaxOffsetRequestHeader(topic, queueId, true))
                .number("offset");
    }

    /** Waits for messages that the broker appends by itself, such as timers. Acknowledged sends need no wait. */
    public void awaitVisible(String topic, int queueId, long maxOffset) {
        await().atMost(PATIENCE).until(() -> maxOffset(topic, queueId) >= maxOffset);
    }

    /** Pulls a message as soon as it is there. */
    public Answer pullStored(String topic, int queueId, long offset) {
        awaitVisible(topic, queueId, offset + 1);
        return pull(topic, queueId, offset);
    }

    /** The runtime state of the broker, by name. */
    public Map<String, String> status() {
        return WireJson.read(
                        call(RequestCode.GET_BROKER_RUNTIME_INFO, CommandHeader.EMPTY).body(),
                        KvTable.class)
                .table();
    }

    /** A copied answer. */
    public record Answer(int code, String remark, Map<String, String> fields, byte[] body) {
        static Answer of(RemotingCommand response) {
            Map<String, String> fields = new TreeMap<>();
            response.fields().forEach(fields::put);
            Answer answer =
                    new Answer(response.code(), response.remark(), fields, response.bodyBytes());
            response.release();
            return answer;
        }

        /** The messages of a pull. */
        public List<MessageExt> messages() {
            List<MessageExt> messages = new ArrayList<>();
            ByteBuffer bytes = ByteBuffer.wrap(body);
            while (bytes.hasRemaining()) {
                messages.add(RecordDecoder.decode(bytes));
            }
            return messages;
        }

        public long number(String field) {
            return Long.parseLong(fields.get(field));
        }
    }

    @Override
    public void close() {
        client.close();
        broker.close();
        loops.close();
        // So every test also looks for charges that leak. Requests that the stop cuts off are never
        // released.
        for (Holding holding : EnumSet.range(Holding.WAITING_PULLS, Holding.GROUPS)) {
            assertEquals(0, loops.budget().all().bytes(holding), "bytes charged for " + holding);
        }
    }
}
