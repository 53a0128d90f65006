package io.apogeemq.e2e.languages;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toSet;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.Recipes;
import io.apogeemq.e2e.failover.ThreeNodes;
import io.apogeemq.e2e.languages.ClientProcess.Event;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/** Spring's starters and the SDK for Rust follow the manual's recipes. */
final class RecipePassengers implements Passengers {
    /** Twice through all queues of a topic. */
    private static final int SENDS_IN_A_ROW = 12;

    private final ThreeNodes nodes;
    private final List<Flow> flows = new ArrayList<>();

    private record Flow(Program program, String name, ClientProcess diary) {
        /** In the order of the diary, with repeats. */
        List<Integer> numbers(String event) {
            return diary.keys(event).stream()
                    .filter(it -> it.startsWith(name + "-"))
                    .map(it -> Integer.valueOf(it.substring(name.length() + 1)))
                    .toList();
        }

        int last(String event) {
            return numbers(event).stream().reduce(-1, Math::max);
        }

        @Override
        public String toString() {
            return "%s (%d sent, %d failed)"
                    .formatted(
                            program.topicOf(name),
                            numbers("sent").size(),
                            numbers("failed").size());
        }
    }

    RecipePassengers(ThreeNodes nodes) {
        this.nodes = nodes;
    }

    @Override
    public void board() throws IOException {
        admitPrograms();
        for (Program program : Program.values()) {
            ClientProcess diary = program.start(nodes);
            program.flows().forEach(it -> flows.add(new Flow(program, it, diary)));
        }
        awaitTraffic();
    }

    @Override
    public void finish() {
        flows.forEach(System.out::println);
        assertAll(
                () -> assertEach(named("keyed"), RecipePassengers::assertQueuesAndOrderKept),
                () -> assertEach(named("transaction"), RecipePassengers::assertNoRollbackArrived),
                () -> assertStreamIsTraced(nodes),
                () -> assertEquals(List.of(), refusals()));
    }

    @Override
    public void close() {
        flows.forEach(it -> it.diary.close());
    }

    private void admitPrograms() throws IOException {
        var topics = new StringBuilder("topics:\n");
        var users = new StringBuilder("users:\n");
        for (Program program : Program.values()) {
            program.flows()
                    .forEach(it -> topics.append("  " + program.topicOf(it) + ": {queues: 2}\n"));
            users.append(Recipes.user(program.toString(), program.rights()));
        }
        Files.writeString(nodes.folder().resolve("secret"), ClientsIT.PASSWORD);
        Files.writeString(nodes.folder().resolve("programs.yaml"), topics.append(users));
        nodes.mqadmin("apply -f programs.yaml --wait 120");
    }

    @Override
    public void awaitTraffic() {
        Map<Flow, Integer> lastSent = new HashMap<>();
        flows.forEach(it -> lastSent.put(it, it.last("sent")));
        awaitEach(it -> assertSendsWorkAfter(lastSent.get(it), it));
        flows.forEach(it -> lastSent.put(it, it.last("sent")));
        awaitEach(it -> assertDeliveredUpTo(lastSent.get(it), it));
    }

    private static void assertSendsWorkAfter(int number, Flow flow) {
        int inARow = flow.last("sent") - Math.max(number, flow.last("failed"));
        assertTrue(inARow >= SENDS_IN_A_ROW, flow + " can't send");
    }

    private static void assertDeliveredUpTo(int number, Flow flow) {
        List<Integer> missing = new ArrayList<>(flow.numbers("sent"));
        missing.removeIf(it -> it > number);
        missing.removeAll(flow.numbers("consumed"));
        assertEquals(List.of(), missing, "not delivered in " + flow);
    }

    private static void assertQueuesAndOrderKept(Flow flow) {
        Map<String, Set<String>> queues =
                flow.diary.events("placed").stream()
                        .collect(groupingBy(Event::key, mapping(Event::details, toSet())));
        assertTrue(
                queues.values().stream().allMatch(it -> it.size() == 1), "keys moved: " + queues);
        assertEquals(Program.CUSTOMERS, Set.copyOf(queues.values()).size(), "queues of " + flow);
        // A failed send may be stored late, and a failover may repeat messages.
        Collection<List<Integer>> ofCustomers =
                flow.numbers("consumed").stream()
                        .filter(flow.numbers("sent")::contains)
                        .distinct()
                        .collect(groupingBy(it -> it % Program.CUSTOMERS))
                        .values();
        ofCustomers.forEach(it -> assertEquals(it.stream().sorted().toList(), it, flow::toString));
    }

    private static void assertNoRollbackArrived(Flow flow) {
        assertFalse(flow.diary.keys("consumed").contains("unwanted"), flow::toString);
    }

    private static void assertStreamIsTraced(ThreeNodes nodes) {
        String traces = nodes.mqadmin("printMsg -t RMQ_SYS_TRACE_TOPIC");
        assertTrue(traces.contains(Program.STREAM.topicOf("plain")), "no traces of Stream");
    }

    /** Programs hide some refusals, such as those of traces. */
    private List<String> refusals() throws IOException {
        List<String> lines = new ArrayList<>();
        try (var files = Files.walk(nodes.folder().resolve("cluster"), 3)) {
            for (Path log : files.filter(it -> it.toString().endsWith("audit.log")).toList()) {
                lines.addAll(Files.readAllLines(log));
            }
        }
        assertFalse(lines.isEmpty(), "no audit log");
        return lines.stream().filter(it -> it.contains("\"refused\"")).toList();
    }

    private List<Flow> named(String name) {
        return flows.stream().filter(it -> it.name.equals(name)).toList();
    }

    private void awaitEach(Consumer<Flow> check) {
        await().atMost(Deadline.LONG.multipliedBy(2))
                .pollInterval(Duration.ofSeconds(1))
                .untilAsserted(() -> assertEach(flows, check));
    }

    private static void assertEach(List<Flow> flows, Consumer<Flow> check) {
        assertAll(flows.stream().map(it -> () -> check.accept(it)));
    }
}
