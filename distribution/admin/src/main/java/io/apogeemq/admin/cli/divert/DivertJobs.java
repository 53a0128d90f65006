package io.apogeemq.admin.cli.divert;

import io.apogeemq.admin.operations.growth.Remaining;
import io.apogeemq.remoting.json.JsonOut;
import io.apogeemq.remoting.protocol.copyjob.CopyStatus;
import io.apogeemq.remoting.protocol.copyjob.CopyStatus.State;
import io.apogeemq.remoting.protocol.copyjob.QueueProgress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The jobs of one divert at one moment, and how to tell an operator of them.
 *
 * @param byBroker empty where it has not started
 */
record DivertJobs(SortedMap<String, Optional<CopyStatus>> byBroker) {

    boolean isEmpty() {
        return jobs().findAny().isEmpty();
    }

    boolean has(String broker) {
        return byBroker.get(broker).isPresent();
    }

    boolean isComplete() {
        return !isEmpty() && count(State.COMPLETE) == byBroker.size();
    }

    String brokerNames() {
        return String.join(", ", byBroker.keySet());
    }

    long remaining() {
        return jobs().mapToLong(CopyStatus::remaining).sum();
    }

    private long copied() {
        return jobs().mapToLong(CopyStatus::copied).sum();
    }

    /** Messages of the backlog that retention took before they were copied: a stopped job holds none. */
    private long expired() {
        long backlog =
                jobs().flatMap(job -> job.order().ranges().stream())
                        .mapToLong(range -> range.endOffset() - range.fromOffset())
                        .sum();
        return backlog - copied() - remaining();
    }

    /** Nothing once no job runs. */
    Remaining uncopied() {
        if (count(State.RUNNING) == 0) {
            return Remaining.NOTHING;
        }
        String problems =
                jobs().filter(job -> !job.problem().isEmpty())
                        .map(job -> " (" + job.order().sourceBroker() + ": " + job.problem() + ")")
                        .collect(Collectors.joining());
        return new Remaining(
                Math.max(1, remaining()),
                copied() + " messages are copied, " + remaining() + " to go" + problems);
    }

    Remaining unended() {
        long unended = count(State.RUNNING) + count(State.HALTED);
        return new Remaining(unended, unended + " copy jobs are stopping");
    }

    /** One word for scripts. */
    String state() {
        if (isEmpty()) {
            return "none";
        }
        if (count(State.HALTED) > 0) {
            return "halted";
        }
        if (count(State.RUNNING) > 0) {
            return "running";
        }
        return isComplete() ? "done" : "stopped";
    }

    String summary(String targetTopic) {
        if (isEmpty()) {
            return "No such divert has been started.";
        }
        String words =
                isComplete()
                        ? "Done: %d messages are copied to topic '%s'."
                                .formatted(copied(), targetTopic)
                        : "The divert is %s: %d messages are copied to topic '%s', %d are not."
                                .formatted(state(), copied(), targetTopic, remaining());
        return expired() == 0
                ? words
                : words + " Another " + expired() + " had expired before they could be copied.";
    }

    /** A line for each broker, and the ranges that no job is going to copy. */
    List<String> lines() {
        List<String> lines = new ArrayList<>();
        if (!isEmpty()) {
            byBroker.forEach(
                    (broker, job) ->
                            lines.addAll(
                                    job.map(it -> lines(broker, it))
                                            .orElse(List.of("  " + broker + ": not started"))));
        }
        return lines;
    }

    private static List<String> lines(String broker, CopyStatus job) {
        List<String> lines =
                new ArrayList<>(List.of("  " + broker + ": " + ListCopyJobs.words(job)));
        for (QueueProgress queue : job.queues()) {
            if (job.state() != State.RUNNING && queue.remaining() > 0) {
                lines.add(
                        "    not copied: queue %d, offsets %d to %d"
                                .formatted(
                                        queue.queueId(),
                                        queue.nextOffset(),
                                        queue.endOffset() - 1));
            }
        }
        return lines;
    }

    void write(JsonOut out) {
        out.member("copied", copied())
                .member("expired", expired())
                .objects("jobs", jobs().toList())
                .member("remaining", remaining());
    }

    private long count(State state) {
        return jobs().filter(job -> job.state() == state).count();
    }

    private Stream<CopyStatus> jobs() {
        return byBroker.values().stream().flatMap(Optional::stream);
    }
}
