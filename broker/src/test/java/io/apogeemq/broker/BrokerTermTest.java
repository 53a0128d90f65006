package io.apogeemq.broker;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.broker.state.Holdings;
import io.apogeemq.common.Live;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.client.Caller;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.machine.Machine;
import io.apogeemq.remoting.server.ConnectionListener;
import io.apogeemq.remoting.server.ProcessorTable;
import io.apogeemq.remoting.server.RemotingServer;
import io.apogeemq.remoting.server.Server;
import io.apogeemq.remoting.server.ServerConfig;
import io.apogeemq.remoting.transport.EventLoops;
import io.apogeemq.store.file.StoreFiles;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.lang.reflect.Field;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which requests each role serves on which thread, and what a role leaves behind. */
@Live
class BrokerTermTest {
    private static final Set<String> ANY_ROLE_ON_IO =
            names(
                    """
                    CHECK_CLIENT_CONFIG CLEAN_EXPIRED_CONSUMEQUEUE DELETE_EXPIRED_COMMITLOG
                    GET_BROKER_HA_STATUS GET_CONSUMER_LIST_BY_GROUP GET_MAX_OFFSET GET_MIN_OFFSET HEART_BEAT
                    LITE_PULL_MESSAGE LOCK_BATCH_MQ NOTIFY_BROKER_ROLE_CHANGED PULL_MESSAGE
                    QUERY_ASSIGNMENT QUERY_CONSUMER_OFFSET UNLOCK_BATCH_MQ UNREGISTER_CLIENT
                    WHO_AM_I PASS_REPLY PASS_CHECK GET_TOPIC_CONFIG GET_SUBSCRIPTIONGROUP_CONFIG GET_GROUP_START
                    UPDATE_CONSUMER_OFFSET
                    """);
    private static final Set<String> ANY_ROLE_ON_ADMIN =
            names(
                    """
                    ATTACH_REPLICA CONSUME_MESSAGE_DIRECTLY GET_ALL_CONSUMER_OFFSET
                    GET_ACCESS_STATE GET_TOLERATED_CLIENTS GET_ADMINISTRATORS GET_ALL_DELAY_OFFSET GET_ALL_MESSAGE_REQUEST_MODE GET_ALL_PRODUCER_INFO
                    GET_ALL_SUBSCRIPTIONGROUP_CONFIG GET_ALL_TOPIC_CONFIG GET_BROKER_CONFIG
                    GET_BROKER_CONSUME_STATS GET_BROKER_EPOCH_CACHE
                    GET_BROKER_RUNTIME_INFO GET_CONSUMER_CONNECTION_LIST GET_CONSUMER_RUNNING_INFO
                    GET_CONSUME_STATS GET_EARLIEST_MSG_STORETIME GET_PRODUCER_CONNECTION_LIST
                    GET_VITALS REPORT_GATEWAY
                    LIST_SALVAGE READ_SALVAGE TRUNCATE_SALVAGED END_SALVAGE
                    GET_RECENT_LOG GET_SYSTEM_TOPIC_LIST_FROM_BROKER
                    GET_TIMER_CHECK_POINT GET_TIMER_METRICS GET_TOPIC_STATS_INFO
                    QUERY_MESSAGE QUERY_SUBSCRIPTION_BY_CONSUMER QUERY_TOPICS_BY_CONSUMER
                    QUERY_TOPIC_CONSUME_BY_WHO SEARCH_OFFSET_BY_TIMESTAMP UPDATE_BROKER_CONFIG PREVIEW_RETENTION
                    ACKNOWLEDGE_LOSS READ_LOG VERIFY_STORE VIEW_BROKER_STATS_DATA VIEW_MESSAGE_BY_ID
                    GET_GROWTH_PLANS GET_SETTINGS GET_LAG UPDATE_AND_GET_GROUP_FORBIDDEN
                    CLEAN_UNUSED_TOPIC INVOKE_BROKER_TO_GET_CONSUMER_STATUS QUERY_CONSUME_QUEUE
                    QUERY_CONSUME_TIME_SPAN
                    LIST_GROUP_SUMMARIES LIST_TOPIC_SUMMARIES
                    INSPECT_BROKER INSPECT_GROUP GET_DEAD_LETTER_STATES
                    FIND_MESSAGES GET_MESSAGE_STATES GET_MESSAGE_HISTORY GET_SLAVE_READERS
                    AUTH_GET_USER GET_OLD_PASSWORD_CLIENTS AUTH_LIST_USER AUTH_GET_ACL AUTH_LIST_ACL EXPLAIN_ACCESS EXPORT_USER COMPARE_PASSWORDS GET_NEWER_USERS
                    UPDATE_AND_CREATE_ACL_CONFIG DELETE_ACL_CONFIG UPDATE_GLOBAL_WHITE_ADDRS_CONFIG
                    GET_BROKER_CLUSTER_ACL_INFO GET_BROKER_CLUSTER_ACL_CONFIG
                    """);
    private static final Set<String> MASTER_ON_IO =
            names(
                    """
                    ACK_MESSAGE BATCH_ACK_MESSAGE CHANGE_MESSAGE_INVISIBLETIME NOTIFICATION
                    POLLING_INFO POP_LITE_MESSAGE POP_MESSAGE
                    CONSUMER_SEND_MSG_BACK END_TRANSACTION RECALL_MESSAGE SEND_BATCH_MESSAGE
                    SEND_MESSAGE SEND_MESSAGE_V2 SEND_REPLY_MESSAGE SEND_REPLY_MESSAGE_V2
                    """);
    private static final Set<String> MASTER_ON_ADMIN =
            names(
                    """
                    BEGIN_BACKUP MARK_BACKUP_LOG READ_BACKUP_LOG READ_BACKUP_TABLES
                    FORGET_STANDBY JOIN_BROADCAST FREE_DISK PREVIEW_FREE_DISK
                    ATTACH_STANDBY HAND_OVER_SITE GET_SITE_STATUS PROMOTE_STANDBY REJOIN_AS_STANDBY
                    CHANGE_ARCHIVE GET_ARCHIVE_STATUS
                    SCAN_MESSAGE_KEYS APPEND_SALVAGED STORE_SETTINGS REMOVE_SETTING
                    COPY_TABLES DELETE_SUBSCRIPTIONGROUP DELETE_TOPIC_IN_BROKER
                    FETCH_STATE FORWARD_COMMITS SET_MESSAGE_REQUEST_MODE
                    INVOKE_BROKER_TO_RESET_OFFSET LIST_TIMERS LIST_TRANSACTIONS
                    REDRIVE_DEAD_LETTERS DISMISS_DEAD_LETTERS RESUME_CHECK_HALF_MESSAGE
                    UPDATE_AND_CREATE_SUBSCRIPTIONGROUP UPDATE_AND_CREATE_SUBSCRIPTIONGROUP_LIST
                    UPDATE_AND_CREATE_TOPIC UPDATE_AND_CREATE_TOPIC_LIST
                    PREVIEW_TOPIC_UPDATE PREVIEW_TOPIC_DELETION
                    CLONE_GROUP_OFFSET PREVIEW_CLONE_OFFSET PREVIEW_RESET_OFFSET SKIP_MESSAGE DROP_RETRIES
                    COPY_JOB DIVERT_BACKLOG HOLD_FOR_COPY READ_FOR_COPY
                    LIST_LITE_TOPICS LITE_SUBSCRIPTION_CTL
                    GET_PENDING_WORK GET_UNFINISHED_WORK PUT_SETTINGS RECORD_GROWTH_STEP
                    AUTH_CREATE_USER AUTH_UPDATE_USER AUTH_DELETE_USER IMPORT_USER ROTATE_PASSWORD
                    AUTH_CREATE_ACL AUTH_UPDATE_ACL AUTH_DELETE_ACL
                    """);

    /** Parts of names, topics that clients or only Apache's broker write, and names that are only reserved. */
    private static final Set<String> NOT_WRITTEN_BY_FEATURES =
            names(
                    """
                    SYSTEM_PREFIX REPLY_SUFFIX TRACE AUTO_CREATE_TEMPLATE BENCHMARK SELF_TEST
                    OFFSET_MOVED_EVENT CHECKPOINT REVIVE_LOG_PREFIX SYNC_MEMBER_PREFIX
                    ROCKSDB_TRANSACTION_HALF ROCKSDB_TRANSACTION_OP
                    """);

    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    @TempDir Path directory;
    private final EventLoops loops = new EventLoops("test-io", 1, EventLoops.Transport.AUTO);
    private final Machine machine = Machine.of(loops);
    private final RemotingServer nameServer =
            new RemotingServer(
                    ServerConfig.onPort(0), loops, ProcessorTable.NONE, ConnectionListener.NONE);
    private final List<WeakReference<Object>> schedulers = new CopyOnWriteArrayList<>();
    private final Set<String> onIo = new TreeSet<>();
    private final Set<String> onAdmin = new TreeSet<>();
    private BrokerServer broker;

    @AfterEach
    void stop() {
        if (broker != null) {
            broker.close();
        }
        nameServer.close();
        loops.close();
    }

    @Test
    void aMasterServesEveryRequestOnItsThread() throws Exception {
        start();

        assertEquals(union(ANY_ROLE_ON_IO, MASTER_ON_IO), onIo);
        assertEquals(union(ANY_ROLE_ON_ADMIN, MASTER_ON_ADMIN), onAdmin);
        assertEquals(Set.of(), refused());
    }

    @Test
    void aSlaveRefusesWhatIsForMastersUntilItIsPromoted() throws Exception {
        startSlave();
        Set<String> forMasters = union(MASTER_ON_IO, MASTER_ON_ADMIN);
        assertEquals(
                union(union(ANY_ROLE_ON_IO, ANY_ROLE_ON_ADMIN), forMasters), union(onIo, onAdmin));
        assertEquals(forMasters, refused());

        promote();

        assertEquals(Set.of(), refused());
    }

    /** What no feature has declared would be lost when its topic moves, or its broker is drained. */
    @Test
    void everyTableAndInternalTopicIsCoveredByADeclaration() throws IllegalAccessException {
        start();
        Set<String> stored = new TreeSet<>();
        WireJson.object(broker.state().journal().snapshot().toJson())
                .entries()
                .forEach(it -> stored.add(it.key().asString()));
        for (Field name : TopicName.class.getFields()) {
            if (name.getType() == String.class
                    && !NOT_WRITTEN_BY_FEATURES.contains(name.getName())) {
                stored.add((String) name.get(null));
            }
        }
        assertTrue(stored.containsAll(Set.of("topics", TopicName.TIMER_WHEEL)), stored::toString);

        stored.removeIf(broker.state().holdings()::covers);

        assertEquals(
                Set.of(), stored, "say with core.holds(...) what these hold for topics and groups");
    }

    @Test
    void namingATableWithoutSayingWhatItHoldsCoversNothing() {
        var holdings = new Holdings();
        holdings.in("bare");
        holdings.in("explained").nothing("it has no topics or groups");

        assertFalse(holdings.covers("bare"));
        assertTrue(holdings.covers("explained"));
    }

    /** The test of the declarations knows only the names in {@link TopicName}. */
    @Test
    void noFeatureNamesAnInternalTopicOfItsOwn() throws IOException {
        Pattern internal = Pattern.compile("(?i)\"rmq_sys_(?!trace_topic\")|SYSTEM_PREFIX\\s*\\+");
        try (Stream<Path> files = Files.walk(Path.of("src", "main", "java"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                assertFalse(
                        internal.matcher(Files.readString(file)).find(),
                        file + ": move the name to TopicName");
            }
        }
    }

    /** A listener that stayed on a shared table would keep the scheduler of its term reachable. */
    @Test
    void nothingHoldsOnToTheTermOfAPromotedSlave() {
        startSlave();

        promote();

        awaitFirstTermCollected();
    }

    /** The io threads outlive it, with what they keep for sends. */
    @Test
    void nothingHoldsOnToTheTermOfAFormerMaster() {
        start();
        for (int i = 0; i < 2; i++) { // the first creates the topic, on another thread
            assertEquals(ResponseCode.SUCCESS, call(Appends.send("Orders", "")).code());
        }
        broker.close();

        start();

        awaitFirstTermCollected();
    }

    private void awaitFirstTermCollected() {
        await().atMost(TIMEOUT)
                .until(
                        () -> {
                            System.gc();
                            return schedulers.get(0).refersTo(null);
                        });
    }

    private void startSlave() {
        nameServer.start();
        start("brokerRole=SLAVE", "brokerId=1", "namesrvAddr=127.0.0.1:" + nameServer.port());
    }

    private void start(String... settings) {
        broker =
                new BrokerServer(
                        BrokerFixture.config(directory, settings),
                        watchedMachine(),
                        StoreFiles.onDisk());
        broker.start();
    }

    private Machine watchedMachine() {
        return (Machine)
                Proxy.newProxyInstance(
                        getClass().getClassLoader(),
                        new Class<?>[] {Machine.class},
                        (proxy, method, arguments) -> {
                            if (method.getName().equals("signingWith")) {
                                return proxy;
                            }
                            Object result = method.invoke(machine, arguments);
                            if (result instanceof Server) {
                                noteThreads((ProcessorTable) arguments[1]);
                            } else if (method.getName().equals("scheduler")
                                    && arguments[0].equals("scheduler")) {
                                schedulers.add(new WeakReference<>(result));
                            }
                            return result;
                        });
    }

    private void noteThreads(ProcessorTable table) throws IllegalAccessException {
        for (Field code : RequestCode.class.getFields()) {
            ProcessorTable.Route route = table.route(code.getInt(null));
            if (route != null) {
                (route.executor() == null ? onIo : onAdmin).add(code.getName());
            }
        }
    }

    private void promote() {
        BrokerFixture.Answer answer =
                call(RequestCode.UPDATE_BROKER_CONFIG, "brokerRole=ASYNC_MASTER");
        assertEquals(ResponseCode.SUCCESS, answer.code(), answer.remark());
        await().atMost(TIMEOUT).until(() -> !isRefused(RequestCode.SEND_MESSAGE));
    }

    private Set<String> refused() throws ReflectiveOperationException {
        Set<String> refused = new TreeSet<>();
        for (String name : union(onIo, onAdmin)) {
            if (isRefused(RequestCode.class.getField(name).getInt(null))) {
                refused.add(name);
            }
        }
        return refused;
    }

    private boolean isRefused(int code) {
        // Some permissions depend on the action, and are checked before the role.
        BrokerFixture.Answer answer =
                call(
                        RemotingCommand.request(
                                code,
                                out -> {
                                    out.put("action", "status");
                                    out.put("name", "job");
                                    out.put("group", "G");
                                }));
        return answer.code() == ResponseCode.SERVICE_NOT_AVAILABLE
                && answer.remark().contains("only its master");
    }

    private BrokerFixture.Answer call(int code, String body) {
        return call(
                RemotingCommand.request(
                        code, CommandHeader.EMPTY, body.getBytes(StandardCharsets.UTF_8)));
    }

    private BrokerFixture.Answer call(RemotingCommand request) {
        try (Caller client = machine.client()) {
            return BrokerFixture.get(
                    client.call(broker.address(), request, TIMEOUT)
                            .thenApply(BrokerFixture.Answer::of));
        }
    }

    private static Set<String> names(String text) {
        return Set.of(text.strip().split("\\s+", -1));
    }

    private static Set<String> union(Set<String> some, Set<String> others) {
        Set<String> all = new TreeSet<>(some);
        all.addAll(others);
        return all;
    }
}
