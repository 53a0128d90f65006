package io.apogeemq.broker.pop;

import static io.apogeemq.broker.pop.Popper.bodies;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.broker.BrokerFixture;
import io.apogeemq.broker.DamagedStore;
import io.apogeemq.broker.archive.ArchivingBroker;
import io.apogeemq.common.CapturedLog;
import io.apogeemq.common.Live;
import io.apogeemq.common.message.Message;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.protocol.pop.PoppedMessage;
import io.apogeemq.store.ForwardingFile;
import io.apogeemq.store.RefusingFiles;
import io.apogeemq.store.file.StoreFile;
import io.apogeemq.store.file.StoreLayout;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Consumers of messages that the log or a queue can't give. */
@Live
class UnreadableMessagesTest {
    @TempDir Path directory;
    private volatile boolean isBroken;

    @Test
    void aQueueThatFailsIsLoggedAndKeepsBackNoOther() {
        try (var broker = new BrokerFixture(new BadSecondQueue(), directory);
                var log = new CapturedLog()) {
            Popper group = Popper.of(broker, "T", 3);
            group.send(0, "a");
            group.send(1, "b");
            group.send(2, "c");
            broker.restart();
            isBroken = true;

            List<String> got = bodies(group.pop());

            assertTrue(
                    log.warnings().toString().contains("queue '1' of topic 'T' can't be read"),
                    log.warnings()::toString);
            assertEquals(List.of("a", "c"), got.stream().sorted().toList());
            assertEquals(ResponseCode.SYSTEM_ERROR, broker.call(group.request()).code());
            isBroken = false;
            assertEquals(List.of("b"), bodies(group.pop()));
        }
    }

    @ParameterizedTest
    @CsvSource({
        "SimpleCQ, true, abcdef",
        "BatchCQ, true, abcdef",
        "SimpleCQ, false, abdef",
        "BatchCQ, false, abef"
    })
    void damageCostsOnlyWhatTheArchiveLacks(String type, boolean isArchived, String expected)
            throws IOException {
        Path archive = Files.createDirectory(directory.resolve("archive"));
        try (var archiving = new ArchivingBroker(directory.resolve("store"), archive)) {
            BrokerFixture broker = archiving.fixture;
            archiving.create(
                    "T", 1, "+queue.type=" + type + (isArchived ? ",+retention=400d" : ""));
            for (String batch : List.of("a b", "c d", "e f")) {
                archiving.sendBatch(
                        "T",
                        Stream.of(batch.split(" "))
                                .map(it -> Message.of("T", it.getBytes(UTF_8)))
                                .toList());
            }
            broker.awaitVisible("T", 0, 6);
            if (isArchived) {
                archiving.awaitArchived("T");
            }
            var keyed = new Popper(broker, "Keyed", "T");
            keyed.setGroup("'attributes':{'+order':'key'}");
            long damaged = broker.pull("T", 0, 2).messages().get(0).physicalOffset();
            DamagedStore.damage(
                    directory
                            .resolve("store/data/store/commitlog")
                            .resolve(StoreLayout.segmentName(0)),
                    damaged);
            broker.restart();

            assertEquals(expected, popAll(new Popper(broker, "Plain", "T")));
            assertEquals(expected, popAll(new Popper(broker, "Orderly", "T"), "order", true));
            assertEquals(expected, popAll(keyed));
            List<String> pulled =
                    archiving.read("T", 0).stream()
                            .map(it -> new String(it.body(), UTF_8))
                            .toList();
            assertEquals(expected, String.join("", pulled));
            assertEquals(isArchived, broker.status().get("apogee.damagedRecordsRead").equals("0"));
            for (int code :
                    List.of(RequestCode.CONSUMER_SEND_MSG_BACK, RequestCode.VIEW_MESSAGE_BY_ID)) {
                var answer =
                        broker.call(
                                code,
                                out -> {
                                    out.put("group", "Plain");
                                    out.put("delayLevel", -1);
                                    out.put("offset", damaged);
                                });
                assertEquals(isArchived, answer.code() == ResponseCode.SUCCESS, answer.remark());
            }
        }
    }

    private static String popAll(Popper group, Object... changes) {
        List<String> got = new ArrayList<>();
        while (!got.contains("f")) {
            List<PoppedMessage> popped = group.next(changes);
            assertFalse(popped.isEmpty(), "after " + got);
            got.addAll(bodies(popped));
            group.ackAll(popped);
        }
        return String.join("", got);
    }

    private final class BadSecondQueue extends RefusingFiles {
        @Override
        public StoreFile open(Path path) throws IOException {
            return new ForwardingFile(super.open(path)) {
                @Override
                public int read(ByteBuffer target, long position) throws IOException {
                    if (isBroken && path.getParent().endsWith("T/1")) {
                        throw new IOException("Input/output error");
                    }
                    return super.read(target, position);
                }
            };
        }
    }
}
