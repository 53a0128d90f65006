package io.apogeemq.grpc.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import apache.rocketmq.v2.Code;
import io.apogeemq.common.topic.QueuePermission;
import io.apogeemq.grpc.status.Refusal;
import io.apogeemq.remoting.protocol.route.BrokerData;
import io.apogeemq.remoting.protocol.route.QueueData;
import io.apogeemq.remoting.protocol.route.TopicRouteData;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class DestinationTest {
    private static final Predicate<String> NO_SUSPECT = address -> false;
    private static final String WAITS = "waits";
    private static final long GRACE = Route.GRACE.toNanos();

    private final Route both = Route.absent("T").updated(listing("b", "a"), 0);

    @Test
    void sendsTakeAllQueuesInTurn() {
        assertEquals(List.of("a/0", "a/1", "b/0", "b/1"), inTurn(both, NO_SUSPECT));
    }

    @Test
    void sendsAvoidAFailedMasterOnlyWhileThereIsAnother() {
        assertEquals(List.of("b/0", "b/1", "b/0", "b/1"), inTurn(both, "a:1"::equals));
        assertEquals(
                List.of("b/0", "b/1", "b/0", "b/1"),
                inTurn(both.updated(listing("b"), 1), NO_SUSPECT));
        assertEquals(List.of("a/0", "a/1", "b/0", "b/1"), inTurn(both, address -> true));
    }

    @Test
    void messageGroupsStayWhileTheirBrokerMayBeRestarting() {
        List<String> before = ofGroups(both);

        assertEquals(Set.of("a/0", "a/1", "b/0", "b/1"), Set.copyOf(before));
        assertEquals(before, ofGroups(both.updated(listing("b"), GRACE - 1)));
        assertEquals(before, ofGroups(both.updated(listing(), GRACE - 1)));
        assertEquals(Set.of("b/0", "b/1"), Set.copyOf(ofGroups(both.updated(listing("b"), GRACE))));
        assertEquals(
                Set.of("b/0", "b/1"),
                Set.copyOf(ofGroups(both.updated(listing("b"), 1).withoutUnlisted("a"))));
    }

    @Test
    void messageGroupsOfFixedQueuesNeverMove() {
        List<String> before = ofGroups(both);
        List<String> withoutA =
                before.stream().map(it -> it.startsWith("a/") ? WAITS : it).toList();
        Route whole = Route.absent("T").updated(fixed(listing("a", "b")), 0);

        assertEquals(before, ofGroups(whole));
        assertEquals(before, ofGroups(whole.updated(fixed(listing("a", "b", "c")), 1)));
        assertEquals(withoutA, ofGroups(whole.updated(fixed(listing("b")), GRACE)));
        assertEquals(withoutA, ofGroups(Route.absent("T").updated(fixed(listing("b")), 0)));
        assertEquals(
                withoutA,
                ofGroups(whole.updated(fixed(listing("b")), GRACE).updated(listing(), GRACE + 1)));
    }

    private static TopicRouteData fixed(TopicRouteData listed) {
        return new TopicRouteData(
                "b:2; a:2;typo:x;none:-1",
                listed.queueDatas(),
                listed.brokerDatas(),
                Map.of(),
                Map.of());
    }

    @Test
    void withoutAMasterRequestsWaitAndOnlyQuestionsGoToASlave() {
        var slaveOnly = BrokerData.of("C", "a", new TreeMap<>(Map.of(1L, "slave:1")));
        Route route =
                Route.absent("T")
                        .updated(
                                TopicRouteData.of(listing("a").queueDatas(), List.of(slaveOnly)),
                                0);

        assertEquals(Optional.empty(), Destination.anyQueue(0).in(route, NO_SUSPECT));
        assertEquals(Optional.empty(), Destination.queueOf("g").in(route, NO_SUSPECT));
        assertEquals(
                Optional.empty(),
                new Destination.MasterOf("a", Code.NOT_FOUND).in(route, NO_SUSPECT));
        assertEquals(
                "slave:1", Destination.anyBroker().in(route, NO_SUSPECT).orElseThrow().address());
        assertEquals(1, route.offered().size());
    }

    @Test
    void aReadOnlyTopicTakesNoSend() {
        var readOnly = new QueueData("a", 2, 2, QueuePermission.READ, 0);
        Route route =
                Route.absent("T")
                        .updated(
                                TopicRouteData.of(List.of(readOnly), listing("a").brokerDatas()),
                                0);

        assertEquals(
                Code.FORBIDDEN,
                assertThrows(Refusal.class, () -> inTurn(route, NO_SUSPECT)).code());
        assertEquals(Code.FORBIDDEN, assertThrows(Refusal.class, () -> ofGroups(route)).code());
    }

    private static List<String> inTurn(Route route, Predicate<String> isSuspect) {
        return IntStream.range(0, 4)
                .mapToObj(turn -> text(Destination.anyQueue(turn).in(route, isSuspect)))
                .toList();
    }

    private static List<String> ofGroups(Route route) {
        return IntStream.range(0, 100)
                .mapToObj(i -> text(Destination.queueOf("order-" + i).in(route, address -> true)))
                .toList();
    }

    private static String text(Optional<Target> target) {
        return target.map(it -> it.brokerName() + '/' + it.queueId()).orElse(WAITS);
    }

    private static TopicRouteData listing(String... brokers) {
        return TopicRouteData.of(
                Stream.of(brokers)
                        .map(name -> new QueueData(name, 2, 2, QueuePermission.READ_WRITE, 0))
                        .toList(),
                Stream.of(brokers)
                        .map(
                                name ->
                                        BrokerData.of(
                                                "C", name, new TreeMap<>(Map.of(0L, name + ":1"))))
                        .toList());
    }
}
