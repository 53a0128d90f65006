package io.apogeemq.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.GateOnly;
import io.apogeemq.common.Quick;
import io.apogeemq.common.group.GroupKind;
import io.apogeemq.common.topic.TopicKind;
import io.apogeemq.e2e.Nightly;
import io.apogeemq.remoting.transport.EventLoops;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Plays each operation with each kind of topic and of group, against the {@link Decisions}.
 * {@code -Dcell=MOVE/PACKED-POP} plays one, with all commands and logs.
 * The nightly profile adds the topics that are of two kinds, and plays the gateway with every kind of topic.
 */
class CombinationsTest {
    private static final String ONLY = System.getProperty("cell", "");

    private static EventLoops gatewayThreads;

    @BeforeAll
    static void startThreads() {
        gatewayThreads = new EventLoops("gateway-io", 1, EventLoops.Transport.AUTO);
    }

    @AfterAll
    static void stopThreads() {
        gatewayThreads.close();
    }

    @Quick
    @Test
    void theManualListsTheRefusals() throws IOException {
        Decisions.page().check();
    }

    @Quick
    @Test
    void everyKindOfGroupIsPlayed() {
        Set<GroupKind> tried = EnumSet.noneOf(GroupKind.class);
        for (List<TopicKind> kinds : Pairing.singleKinds()) {
            for (Pairing pairing : Pairing.allOf(kinds)) {
                tried.add(
                        GroupKind.of(pairing.consumption().settings("group", "topic", 1), "topic"));
            }
        }
        assertEquals(EnumSet.allOf(GroupKind.class), tried, "each needs a Consumption");
    }

    @ParameterizedTest
    @EnumSource
    @GateOnly
    void keepsAllMessagesAndTheirOrderOrIsRefused(Operation operation) {
        List<List<TopicKind>> topics = new ArrayList<>(Pairing.singleKinds());
        if (Nightly.IS_ON || !ONLY.isEmpty()) {
            topics.addAll(Pairing.doubleKinds());
        }
        List<Pairing> cells =
                topics.stream()
                        .flatMap(it -> Pairing.allOf(it).stream())
                        .filter(
                                it ->
                                        ONLY.isEmpty()
                                                ? isDue(it)
                                                : (operation + "/" + it).matches(ONLY))
                        .toList();

        // A drain that waits for one group would hide that it overlooks another.
        // Gateways get clusters of their own, so that the seed fixes all the others.
        Function<Pairing, Object> cluster =
                it ->
                        operation == Operation.DRAIN
                                ? it
                                : List.of(it.kinds(), it.consumption().usesGateway());
        List<String> faults =
                cells.stream()
                        .collect(
                                Collectors.groupingBy(
                                        cluster, LinkedHashMap::new, Collectors.toList()))
                        .values()
                        .stream()
                        .flatMap(
                                it ->
                                        TrialCluster.play(
                                                operation, it, gatewayThreads, cells.size() == 1)
                                                .stream())
                        .toList();

        long refused =
                cells.stream().filter(it -> !Decisions.refusals(operation, it).isEmpty()).count();
        System.out.println(operation + " cells=" + cells.size() + " refused=" + refused);
        assertTrue(faults.isEmpty(), () -> "replay one with -Dcell=\n" + String.join("\n", faults));
    }

    /** Calls of a gateway take real time, so by day each of its groups meets one kind of topic. */
    private static boolean isDue(Pairing pairing) {
        return Nightly.IS_ON
                || !pairing.consumption().usesGateway()
                || pairing.kinds().isEmpty()
                || pairing.consumption() == Consumption.LITE_SDK;
    }
}
