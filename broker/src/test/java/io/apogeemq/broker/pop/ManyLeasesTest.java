package io.apogeemq.broker.pop;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.broker.BrokerFixture;
import io.apogeemq.common.Live;
import io.apogeemq.remoting.protocol.pop.PoppedMessage;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What is recorded of a queue follows what has changed, however many leases it has. */
@Live
class ManyLeasesTest {
    @TempDir Path directory;

    @ParameterizedTest
    @ValueSource(ints = {640, 6400})
    void oneAcknowledgementAddsLittleToTheLogAndAllLeasesOutlastARestart(int count) {
        try (BrokerFixture broker = new BrokerFixture(directory)) {
            Popper group = Popper.of(broker, "Held", 1);
            List<PoppedMessage> held = hold(group, count);
            broker.restart();
            awaitRecord(broker); // a new master records all

            long before = logEnd(broker);
            group.ackAll(List.of(held.remove(count / 2)));
            Popper.awaitThat(() -> logEnd(broker) > before);
            awaitRecord(broker);

            long added = logEnd(broker) - before;
            assertTrue(added < 1500, added + " bytes");
            broker.restart();
            assertEquals(List.of(), group.pop());

            List<PoppedMessage> left = held.subList(held.size() - 20, held.size());
            group.ackAll(held.subList(0, held.size() - 20));
            broker.restartAfter(Duration.ofHours(2));
            Set<String> again = new HashSet<>();
            while (again.size() < left.size()) {
                assertTrue(again.addAll(Popper.bodies(group.next())), again::toString);
            }
            assertEquals(Set.copyOf(Popper.bodies(left)), again);
        }
    }

    private static List<PoppedMessage> hold(Popper group, int count) {
        List<PoppedMessage> held = new ArrayList<>();
        while (held.size() < count) {
            IntStream.range(held.size(), held.size() + 32)
                    .mapToObj(
                            it ->
                                    group.broker()
                                            .sendAsync(
                                                    BrokerFixture.sendHeader("Held", 0),
                                                    "",
                                                    ("m" + it).getBytes(StandardCharsets.UTF_8)))
                    .toList()
                    .forEach(BrokerFixture::get);
            group.broker().awaitVisible("Held", 0, held.size() + 32);
            held.addAll(group.pop());
        }
        return held;
    }

    private static void awaitRecord(BrokerFixture broker) {
        await().during(Duration.ofMillis(2500))
                .atMost(Popper.PATIENCE)
                .until(() -> logEnd(broker), new Unchanged());
    }

    private static final class Unchanged implements Predicate<Long> {
        private long last;

        @Override
        public boolean test(Long end) {
            boolean isSame = end == last;
            last = end;
            return isSame;
        }
    }

    private static long logEnd(BrokerFixture broker) {
        return Long.parseLong(broker.status().get("commitLogMaxOffset"));
    }
}
