package io.apogeemq.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.GateOnly;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.store.dispatch.ArrivalListener;
import io.apogeemq.store.file.MappedSlice;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@GateOnly
class MessageByOffsetTest {
    @Test
    void findsMessagesButNoRecordInABodyBeforeAndAfterTheDispatch(@TempDir Path root) {
        CompletableFuture<Void> gate = new CompletableFuture<>();
        ArrivalListener waiting = (topic, queueId, queueOffset, tags, time) -> gate.join();
        StoreConfig config = StoreFixture.config(root);
        try (MessageStore store = MessageStore.open(config, waiting, Clock.SYSTEM).start()) {
            List<Long> real = new ArrayList<>();
            try {
                while (store.offsets().max() < 5L * store.replicaLog().fileBytes() / 2) {
                    real.add(
                            Lookalike.append(
                                    store, Lookalike.record("t", Lookalike.nextBody(store))));
                }
                assertTrue(found(store, store::record).size() > real.size());
                assertEquals(real, found(store, store::message));
            } finally {
                gate.complete(null);
            }
            StoreFixture.awaitDispatched(store);
            assertEquals(real, found(store, store::message));
        }
    }

    private static List<Long> found(MessageStore store, LongFunction<Optional<MappedSlice>> read) {
        return LongStream.range(0, store.offsets().max())
                .filter(
                        at -> {
                            Optional<MappedSlice> slice = read.apply(at);
                            slice.ifPresent(MappedSlice::close);
                            return slice.isPresent();
                        })
                .boxed()
                .toList();
    }
}
