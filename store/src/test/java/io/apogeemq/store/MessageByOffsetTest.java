package io.apogeemq.store;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.message.RecordLayout;
import io.apogeemq.store.append.AppendReceipt;
import io.apogeemq.store.append.AppendRequest;
import io.apogeemq.store.append.Crc31;
import io.apogeemq.store.dispatch.ArrivalListener;
import io.apogeemq.store.file.MappedSlice;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;
import java.util.stream.LongStream;
import java.util.zip.CRC32;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MessageByOffsetTest {
    private static final int HEADER_BYTES =
            RecordLayout.headerBytes(RecordLayout.IPV4_HOST_BYTES, RecordLayout.IPV4_HOST_BYTES);

    @Test
    void findsMessagesButNoRecordInABodyBeforeAndAfterTheDispatch(@TempDir Path root) {
        CompletableFuture<Void> gate = new CompletableFuture<>();
        ArrivalListener waiting = (topic, queueId, queueOffset, tags, time) -> gate.join();
        StoreConfig config = StoreFixture.config(root);
        try (MessageStore store = MessageStore.open(config, waiting, Clock.SYSTEM).start()) {
            List<Long> real = new ArrayList<>();
            try {
                while (store.offsets().max() < 5L * store.replicaLog().fileBytes() / 2) {
                    real.add(append(store, recordAt(store.offsets().max() + HEADER_BYTES)));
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

    private static long append(MessageStore store, ByteBuffer body) {
        AppendReceipt receipt = new AppendReceipt();
        store.append(
                new AppendRequest(
                        "t",
                        0,
                        0,
                        0,
                        1,
                        StoreFixture.HOST,
                        StoreFixture.HOST,
                        0,
                        0,
                        body,
                        Crc31.of(body),
                        new byte[0],
                        0,
                        0),
                receipt);
        return receipt.physicalOffset();
    }

    private static ByteBuffer recordAt(long physicalOffset) {
        int size = HEADER_BYTES + 2 + Short.BYTES + RecordLayout.RECORD_CRC_BYTES;
        ByteBuffer out = ByteBuffer.allocate(size).putInt(size).putInt(RecordLayout.MAGIC_V1);
        out.putLong(RecordLayout.PHYSICAL_OFFSET, physicalOffset).position(HEADER_BYTES);
        out.put((byte) 1).put((byte) 't').putShort((short) RecordLayout.RECORD_CRC_BYTES);
        CRC32 crc = new CRC32();
        crc.update(out.array(), 0, out.position());
        var digits = new StringBuilder("%010d".formatted(crc.getValue() & 0x7FFFFFFF)).reverse();
        out.putLong(RecordLayout.RECORD_CRC_NAME);
        return out.put(("\1" + digits + "\2").getBytes(US_ASCII)).flip();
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
