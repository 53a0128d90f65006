package io.apogeemq.admin.cli.growth;

import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cluster.Fanout;
import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.admin.operations.JobContext;
import io.apogeemq.admin.operations.growth.Operation;
import io.apogeemq.admin.operations.growth.Report;
import io.apogeemq.admin.operations.migrate.TopicStates;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.common.error.MqException;
import io.apogeemq.common.error.ShellQuoting;
import io.apogeemq.remoting.json.BoundBody;
import io.apogeemq.remoting.json.JsonBody;
import java.util.Comparator;
import java.util.List;
import java.util.Queue;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Switches many topics, several at a time, and prints a line for each. One that fails does not hold up the others.
 *
 * @param named the names and patterns that the operator has given
 */
record SwitchBatch(Invocation call, OldNameServers nameServers, List<String> named) {
    /** A move mostly waits for routes. */
    static final int USUAL_PARALLEL = 32;

    private static final int MAX_PARALLEL = 60;
    private static final String FAILED = "failed";
    private static final String SKIPPED = "skipped";

    private record Result(String topic, String state, String summary) implements BoundBody {}

    /** The named topics, and those of the patterns that have not arrived yet. */
    static List<String> select(Invocation call, List<String> named) {
        MixedCluster cluster = MixedCluster.of(call);
        if (!cluster.obstacles().isEmpty()) {
            throw new CommandFailed(String.join(". ", cluster.obstacles()));
        }
        var states = new Report(call).persistently(() -> cluster.topics(call.admin()));
        SortedSet<String> topics = new TreeSet<>();
        for (String name : named) {
            if (!name.contains("*")) {
                topics.add(name);
                continue;
            }
            var pattern = Pattern.compile(Pattern.quote(name).replace("*", "\\E.*\\Q"));
            List<String> matches =
                    states.keySet().stream().filter(pattern.asMatchPredicate()).toList();
            if (matches.isEmpty()) {
                throw new CommandFailed(
                        "no topic of the running old brokers matches '"
                                + name
                                + "'; 'mqadmin switchCheck' lists them");
            }
            matches.stream().filter(it -> isDue(call, states.get(it))).forEach(topics::add);
        }
        return List.copyOf(topics);
    }

    private static boolean isDue(Invocation call, TopicStates.State state) {
        if (call.has("status") || call.has("stop")) {
            return state == TopicStates.State.MOVING;
        }
        return call.has("back")
                ? state != TopicStates.State.OLD && state != TopicStates.State.CLOSED
                : !state.isFinal();
    }

    /** @param afterwards runs before the summary */
    void run(List<String> topics, Runnable afterwards) {
        Queue<String> waiting = new ConcurrentLinkedQueue<>(topics);
        Queue<Result> ended = new ConcurrentLinkedQueue<>();
        int parallel = call.arguments().intOr("parallel", USUAL_PARALLEL, 1, MAX_PARALLEL);
        call.say("Topics: %d, up to %d at a time.".formatted(topics.size(), parallel));
        var unused =
                call.fanout()
                        .each(
                                IntStream.range(0, Math.min(parallel, topics.size()))
                                        .boxed()
                                        .toList(),
                                worker -> {
                                    for (String topic = waiting.poll();
                                            topic != null;
                                            topic = waiting.poll()) {
                                        Result result = switchOne(topic);
                                        ended.add(result);
                                        call.say(result.summary);
                                    }
                                    return worker;
                                });
        afterwards.run();
        report(ended.stream().sorted(Comparator.comparing(Result::topic)).toList());
    }

    private Result switchOne(String topic) {
        boolean mayPause = named.contains(topic) || call.has("keepOrder");
        try {
            Operation.Outcome outcome =
                    new SwitchPlanner(call, new Brief(call, topic), nameServers, topic, mayPause)
                            .run();
            String summary = outcome.summary();
            return new Result(
                    topic,
                    outcome.state(),
                    summary.contains("'" + topic + "'") ? summary : topic + ": " + summary);
        } catch (SwitchPlanner.NeedsOrder e) {
            return new Result(
                    topic,
                    SKIPPED,
                    "Topic '"
                            + topic
                            + "' needs order, so its sends would pause. It moves only if you name it.");
        } catch (CommandFailed | MqException e) {
            return new Result(
                    topic,
                    FAILED,
                    "Topic '" + topic + "' has failed: " + call.withAdvice(e.getMessage()));
        }
    }

    private void report(List<Result> results) {
        var byState =
                results.stream()
                        .collect(
                                Collectors.groupingBy(
                                        Result::state,
                                        TreeMap::new,
                                        Collectors.mapping(Result::topic, Collectors.toList())));
        call.answerMembers(
                json -> json.objects("topics", results),
                out -> {
                    out.println(
                            results.isEmpty()
                                    ? "Nothing to do."
                                    : byState.entrySet().stream()
                                            .map(it -> it.getValue().size() + " " + it.getKey())
                                            .collect(Collectors.joining(", ", "Topics: ", ".")));
                    if (byState.containsKey(SKIPPED)) {
                        out.println(
                                "When their sends may pause, run: mqadmin topicSwitch -t "
                                        + ShellQuoting.word(String.join(",", byState.get(SKIPPED)))
                                        + (call.has("back") ? " --back" : ""));
                    }
                    if (byState.containsKey(FAILED)) {
                        out.println("Mend what the lines above name, and repeat the command.");
                    }
                });
        call.exitWith(byState.containsKey(FAILED) ? 1 : 0);
    }

    /** Leaves out the plan and the steps of one topic among many, and says whose each other line is. */
    private record Brief(JobContext all, String topic) implements JobContext {
        @Override
        public AdminClient admin() {
            return all.admin();
        }

        @Override
        public Fanout fanout() {
            return all.fanout();
        }

        @Override
        public boolean has(String option) {
            return all.has(option);
        }

        @Override
        public List<String> names(String option) {
            return all.names(option);
        }

        @Override
        public void line(String text) {
            all.line("  " + topic + ": " + text.strip());
        }

        @Override
        public void say(String text) {
            all.say("  " + topic + ": " + text.strip());
        }

        @Override
        public void detail(String text) {}

        @Override
        public void warn(String text) {
            all.warn("  " + topic + ": " + text.strip());
        }

        @Override
        public void result(JsonBody json, String summary) {}

        @Override
        public String withAdvice(String failure) {
            return all.withAdvice(failure);
        }
    }
}
