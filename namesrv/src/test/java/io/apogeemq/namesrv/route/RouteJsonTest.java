package io.apogeemq.namesrv.route;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.common.TestSeed;
import io.apogeemq.common.concurrent.ManualClock;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.remoting.protocol.route.TopicRouteData;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

class RouteJsonTest {
    /** Some look like the places where parts are inserted. */
    private static final List<String> TEXTS =
            List.of("a", "b", "订单", "queueDatas", "\"queueDatas\":[]", "x\"brokerDatas");

    private final long seed = TestSeed.get();
    private final Random random = new Random(seed);

    @Test
    void joinsTheSameBytesAsEncodingTheWholeRoute() {
        System.out.println("seed " + seed);
        RouteTable table =
                new RouteTable(
                        new BrokerLiveness(new ManualClock()), new RegistryLimits(100, 100, 100));

        for (int step = 0; step < 500; step++) {
            TestBroker broker = TestBroker.of(text(), random.nextInt(2), text()).atVersion(step);
            switch (random.nextInt(5)) {
                case 0 -> table.remove(broker.key(), broker.name());
                case 1 -> table.setClosedForWriting(broker.name(), random.nextBoolean());
                case 2 -> table.register(registration(broker.withActingMaster()), false);
                default -> table.register(registration(broker), false);
            }

            RouteSnapshot snapshot = table.snapshot();
            RouteView view =
                    new RouteView(
                            random.nextBoolean(),
                            random.nextBoolean() ? text() : "",
                            Optional.of(table.standIns()));
            snapshot.topics().forEach(topic -> assertSameBytes(topic, snapshot, view));
        }
    }

    private void assertSameBytes(TopicPlacement topic, RouteSnapshot snapshot, RouteView view) {
        TopicRouteData route = snapshot.route(topic, view);
        for (boolean isStandard : List.of(true, false)) {
            assertEquals(
                    new String(isStandard ? route.toJson() : route.toBareKeyJson(), ISO_8859_1),
                    new String(RouteJson.of(topic, snapshot, view, isStandard), ISO_8859_1),
                    "seed " + seed);
        }
    }

    private Registration registration(TestBroker broker) {
        Registration plain =
                broker.registers(
                        List.of(
                                TopicConfig.of("x", 4, 1 + random.nextInt(4), 6),
                                TopicConfig.of("y" + random.nextInt(3), 4, 4, 4)));
        return new Registration(
                plain.address(),
                plain.brokerName(),
                plain.brokerId(),
                plain.haServerAddr(),
                random.nextBoolean() ? text() : "",
                random.nextBoolean() ? text() : "",
                plain.knowsActingMaster(),
                plain.enableActingMaster(),
                plain.timeout(),
                plain.topics(),
                random.nextBoolean(),
                Optional.empty(),
                random.nextInt(8) == 0 ? List.of(text()) : List.of(),
                plain.startMillis(),
                random.nextBoolean(),
                plain.connection());
    }

    private String text() {
        return TEXTS.get(random.nextInt(TEXTS.size()));
    }
}
