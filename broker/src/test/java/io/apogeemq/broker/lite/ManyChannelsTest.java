package io.apogeemq.broker.lite;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.broker.BrokerFixture;
import io.apogeemq.common.Live;
import io.apogeemq.common.budget.Charge;
import io.apogeemq.common.budget.Holding;
import io.apogeemq.common.group.LiteAttributes;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.lite.PoppedLiteMessage;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A wildcard group consumes many channels. {@code -Dlite.channels} sets how many; the heap and the time of a start are printed. */
@Live
class ManyChannelsTest {
    private static final int CHANNELS = Integer.getInteger("lite.channels", 11_000);
    private static final int AT_ONCE = 500;

    @Test
    void theirOffsetsOutlastARestartAndAreNotWrittenAgainForOneMessage(@TempDir Path directory)
            throws IOException {
        try (var broker =
                        new BrokerFixture(
                                directory,
                                "flushConsumerOffsetInterval=100",
                                "maxLmqConsumeQueueNum=" + (CHANNELS + 1),
                                "mappedFileSizeCommitLog=" + (64 << 20),
                                "mappedFileSizeConsumeQueue=6000000");
                var client =
                        new LiteClient(broker.loops(), broker::address, "T", "G", "c")
                                .create(LiteAttributes.WILDCARD, "true")) {
            for (int from = 0; from < CHANNELS; from += AT_ONCE) {
                succeed(
                        client,
                        IntStream.range(from, from + AT_ONCE)
                                .mapToObj(i -> client.message("session-%08d".formatted(i), "m")));
                succeed(client, client.next(AT_ONCE).stream().map(client::ackRequest));
            }
            LiteClient.awaitThat(() -> Files.exists(file(directory, "liteOffsets.json")));
            broker.broker().close();
            long began = System.nanoTime();
            broker.restartInLittleHeap();
            long startMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - began);
            Object before = fileKey(directory, "liteOffsets.json");

            client.send("a0");
            List<PoppedLiteMessage> popped = client.next(1);
            client.ack(popped);
            for (String group : List.of("Other", "Another")) { // two rounds of writing files
                client.succeed(LiteClient.bindGroup(group, "T"));
                await().atMost(LiteClient.PATIENCE)
                        .ignoreException(NoSuchFileException.class) // while it is replaced
                        .until(
                                () ->
                                        Files.readString(file(directory, "subscriptionGroup.json"))
                                                .contains(group));
            }

            assertEquals("a0:0", LiteClient.text(popped));
            assertEquals(List.of(), client.pop());
            assertEquals(before, fileKey(directory, "liteOffsets.json"));
            System.gc();
            System.out.printf(
                    "channels=%d heapMiB=%d startMillis=%d fileMiB=%d%n",
                    CHANNELS,
                    ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed() >> 20,
                    startMillis,
                    Files.size(file(directory, "liteOffsets.json")) >> 20);
        }
    }

    @Test
    void thoseThatWaitForARetryLeaveMemoryForOtherGroups(@TempDir Path directory) {
        try (var broker = new BrokerFixture(directory);
                var failing =
                        new LiteClient(broker.loops(), broker::address, "T", "G", "c")
                                .create(LiteAttributes.WILDCARD, "true");
                var working =
                        new LiteClient(broker.loops(), broker::address, "U", "H", "d")
                                .create(LiteAttributes.WILDCARD, "true")) {
            succeed(
                    failing,
                    IntStream.range(0, AT_ONCE).mapToObj(i -> failing.message("s" + i, "m")));
            working.send("a0");
            // Others hold all but 200 kB of the limit and its reserve.
            long limit = broker.budget().limit(Holding.LEASES);
            Charge others =
                    broker.budget()
                            .own()
                            .chargeAnyway(Holding.LEASES, limit + limit / 16 - 200_000);
            try {
                LiteClient.awaitThat(
                        () -> {
                            failing.putOff(
                                    BrokerFixture.get(failing.popAsync(8, 0, "")),
                                    LiteClient.HOUR,
                                    false);
                            return !broker.status().get("apogee.popsAtLimit").equals("0");
                        });

                assertEquals("a0:0", LiteClient.text(working.next(1)));
            } finally {
                others.release();
            }
        }
    }

    private static void succeed(LiteClient client, Stream<RemotingCommand> requests) {
        requests.map(it -> client.ask(it, RemotingCommand::code))
                .toList()
                .forEach(it -> assertEquals(ResponseCode.SUCCESS, BrokerFixture.get(it)));
    }

    private static Path file(Path directory, String name) {
        return BrokerFixture.config(directory).configDir().resolve(name);
    }

    private static Object fileKey(Path directory, String name) throws IOException {
        return Files.getLastModifiedTime(file(directory, name));
    }
}
