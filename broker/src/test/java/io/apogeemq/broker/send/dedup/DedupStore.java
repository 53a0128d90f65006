package io.apogeemq.broker.send.dedup;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.apogeemq.broker.BrokerFixture;
import io.apogeemq.broker.DamagedStore;
import io.apogeemq.common.concurrent.BoundedExecutor;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.topic.Deduplication;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.StoreConfig;
import io.apogeemq.store.append.AppendRequest;
import io.apogeemq.store.append.Crc31;
import io.apogeemq.store.append.HostAddress;
import io.apogeemq.store.dispatch.ArrivalListener;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** A store without a broker, with one topic that de-duplicates. */
final class DedupStore implements AutoCloseable {
    static final TopicConfig TOPIC =
            TopicConfig.named("T").withAttributes(Map.of(Deduplication.WINDOW, "1h"));
    static final HostAddress HOST = HostAddress.of(new byte[] {127, 0, 0, 1}, 1);

    MessageStore store;
    private final StoreConfig config;

    DedupStore(Path directory, String... settings) {
        config = BrokerFixture.config(directory, settings).store();
        store = MessageStore.open(config, ArrivalListener.NONE, Clock.SYSTEM).start();
    }

    /** Loads the keys as a new master does. The caller takes the place of the thread {@code dedup}. */
    Deduplicator load(int maxKeys) {
        return load(maxKeys, Clock.SYSTEM);
    }

    Deduplicator load(int maxKeys, Clock clock) {
        awaitDispatched();
        var unused = new BoundedExecutor("dedup", 1, 1);
        var loaded =
                new Deduplicator(store, () -> List.of(TOPIC), any -> true, maxKeys, unused, clock);
        loaded.load();
        return loaded;
    }

    void reopenDamaged(int queueId, long queueOffset, boolean hasCopy) throws IOException {
        awaitDispatched();
        long physicalOffset = store.physicalOffset("T", queueId, queueOffset);
        store.close();
        store = DamagedStore.open(config, physicalOffset, hasCopy);
    }

    void awaitDispatched() {
        store.publish();
        store.dispatched().reach(store.offsets().max()).join();
    }

    Path firstLogFile() {
        return config.commitLogDir().resolve("0".repeat(20));
    }

    static AppendRequest message(int queueId, String properties, ByteBuffer body) {
        byte[] encoded = Sends.encoded(properties).getBytes(UTF_8);
        return new AppendRequest(
                "T",
                queueId,
                0,
                0,
                0,
                HOST,
                HOST,
                0,
                0,
                body,
                Crc31.of(body),
                encoded,
                0,
                encoded.length);
    }

    @Override
    public void close() {
        store.close();
    }
}
