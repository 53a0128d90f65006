package io.apogeemq.broker.lite;

import static io.apogeemq.broker.lite.LiteClient.awaitThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.apogeemq.broker.BrokerConfig;
import io.apogeemq.broker.BrokerFixture;
import io.apogeemq.broker.pull.LongPollTable;
import io.apogeemq.common.Live;
import io.apogeemq.common.budget.Account;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.topic.LightQueueName;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.append.AppendReceipt;
import io.apogeemq.store.append.AppendRequest;
import io.apogeemq.store.append.HostAddress;
import io.apogeemq.store.append.LightTargets;
import io.apogeemq.store.dispatch.ArrivalListener;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A group while its channels expire. The test tells it what the store has done, so it chooses the order. */
@Live
class LiteGroupTest {
    private static final HostAddress HOST = HostAddress.of(new byte[] {127, 0, 0, 1}, 10911);

    private MessageStore store;
    private LiteGroup.Parts parts;
    private LiteGroup group;

    @BeforeEach
    void open(@TempDir Path directory) {
        BrokerConfig config = BrokerFixture.config(directory);
        store = MessageStore.open(config.store(), ArrivalListener.NONE, Clock.SYSTEM).start();
        parts =
                new LiteGroup.Parts(
                        new CursorTable(null),
                        store,
                        new LongPollTable(config.pull()),
                        Clock.SYSTEM);
        group = newTerm();
        group.configure(true, Account.UNLIMITED);
    }

    @AfterEach
    void close() {
        store.close();
    }

    @Test
    void anAcknowledgementBeforeTheDispatchOfAnExpirySkipsNothingAfterAFailover() {
        Cursor cursor = arrive("a");
        arrive("x");
        var goOn = new CompletableFuture<Void>();
        store.lightQueues().onDeletion(any -> goOn.join());
        try {
            expire("x"); // holds up the dispatch
            expire("a");
            send("a");
            group.commit(cursor, cursor.leases, 1);
        } finally {
            goOn.complete(null);
        }
        awaitDispatch();

        assertEquals(1, store.maxOffset(queue("a"), 0));
        assertEquals(0, newTerm().sums().committed());
    }

    @Test
    void anOffsetThatWasChosenBeforeAnExpirySkipsNothing() {
        Cursor cursor = arrive("a");
        expire("a");
        awaitDispatch();
        group.deleted("a");

        group.reset(group.findOrAdd(cursor.channel), 1, new ArrayList<>());

        assertEquals(0, arrive("a").committed());
    }

    @Test
    void aWildcardGroupThatNobodyPopsKeepsNothingOfAnExpiredChannel() {
        arrive("a");
        expire("a");
        awaitDispatch();

        group.deleted("a");

        assertEquals(0, group.turns(group.inboxOf(null)));
    }

    @Test
    void aDeletedWildcardGroupGetsNoFurtherChannels() {
        group.dropClients();

        assertNull(arrive("a"));
    }

    private LiteGroup newTerm() {
        var loaded =
                new LiteGroup(
                        new CursorTable.Key("T", "G"),
                        parts,
                        new AtomicInteger(),
                        Account.UNLIMITED);
        loaded.load();
        return loaded;
    }

    private static String queue(String channel) {
        return LightQueueName.ofChannel("T", channel);
    }

    private void send(String channel) {
        store.lightQueues()
                .stage(
                        AppendRequest.internal("T", HOST, store.now(), new byte[1], new byte[0]),
                        new LightTargets(List.of(queue(channel)), Set.of(), Integer.MAX_VALUE),
                        new AppendReceipt());
        store.publish();
    }

    private Cursor arrive(String channel) {
        send(channel);
        awaitDispatch();
        group.arrived(channel, store.maxOffset(queue(channel), 0));
        return group.cursorOrNull(channel);
    }

    private void expire(String channel) {
        List<String> names = List.of(queue(channel));
        assertEquals(names, store.lightQueues().delete(names, Long.MAX_VALUE, HOST));
    }

    private void awaitDispatch() {
        awaitThat(() -> store.offsets().dispatched() == store.offsets().max());
    }
}
