package io.apogeemq.admin.cli.pipe;

import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.client.connection.ClientConnections;
import io.apogeemq.client.error.BrokerRefusedException;
import io.apogeemq.client.error.SendFailedException;
import io.apogeemq.client.producer.Producer;
import io.apogeemq.client.producer.SendNotConfirmedException;
import io.apogeemq.client.producer.SendOptions;
import io.apogeemq.client.producer.SendReceipt;
import io.apogeemq.common.concurrent.Deadline;
import io.apogeemq.common.error.ErrorCategory;
import io.apogeemq.common.error.MqException;
import io.apogeemq.common.message.BatchProperties;
import io.apogeemq.common.message.Message;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.common.message.UniqueKeys;
import io.apogeemq.remoting.code.Remarks;
import io.apogeemq.remoting.code.ResponseCode;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * Sends numbered lines in windows, each of which is confirmed before the next one leaves.
 *
 * <p>A window has one request for each message group, lite topic, priority or source queue, and one for all other messages. So a repeated request
 * is overtaken by nothing that must follow it, which the producer's own batches don't promise.
 *
 * <p>Errors: {@link CommandFailed}, with the first line that is not confirmed.
 */
final class WindowSender implements AutoCloseable {
    private static final int MAX_MESSAGES = 1024;
    private static final int MAX_BYTES = 256 * 1024;

    /** A window is at most this part of all that was sent, so that a short input spreads over the queues too. */
    private static final int GROWTH = 16;

    private static final Duration SEND_TIMEOUT = Duration.ofSeconds(15);
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final Duration PAUSE = Duration.ofMillis(250);

    private record Line(long number, Message message, String id, SendOptions options) {}

    private record Failure(long line, String reason, boolean mayBeStored) {}

    private final Invocation call;
    private final String topic;
    private final Producer producer;
    private final UniqueKeys ids;
    private final Map<String, List<Line>> window = new LinkedHashMap<>(); // by lane
    private final SortedSet<Long> confirmedInWindow = new TreeSet<>();
    private int messages;
    private long bytes;
    private Deadline patience; // null: the window has not waited
    private long stored;
    private long repeats;
    private String lastId = "";
    private OptionalLong failedLine = OptionalLong.empty();

    WindowSender(Invocation call, String topic, int maxBodyBytes) {
        ClientConnections connections = call.admin().connections();
        this.call = call;
        this.topic = topic;
        this.producer =
                Producer.builder()
                        .connections(connections)
                        .group("mqadmin")
                        .sendTimeout(SEND_TIMEOUT)
                        .maxMessageSize(maxBodyBytes)
                        .build();
        this.ids =
                new UniqueKeys(
                        connections.localAddress(),
                        ProcessHandle.current().pid(),
                        call.clock(),
                        ZoneId.systemDefault(),
                        new SecureRandom()::nextInt);
    }

    /** May send what was added before. The message keeps one id in all attempts, so that a topic can de-duplicate them. */
    void add(long number, Message message, Optional<SourceQueue> source) {
        Optional<String> own = ownLane(message);
        Optional<SourceQueue> selector = source.filter(any -> own.isEmpty());
        String lane =
                own.or(() -> selector.map(Object::toString))
                        .orElse(
                                BatchProperties.fitsIntoBatch(message)
                                        ? "plain"
                                        : "line " + number);
        SendOptions options =
                selector.map(SendOptions.DEFAULT::withSelector).orElse(SendOptions.DEFAULT);
        List<Line> before = window.get(lane);
        int size = message.body().length + message.properties().textLength();
        if (messages >= Math.min(MAX_MESSAGES, 1 + (stored + repeats) / GROWTH)
                || bytes + size > MAX_BYTES
                || (before != null
                        && !(BatchProperties.fitsIntoBatch(message)
                                && BatchProperties.fitsIntoBatch(before.get(0).message)))) {
            flush();
        }
        String id = ids.next();
        Message named =
                message.withProperties(message.properties().with(PropertyKeys.UNIQUE_KEY, id));
        window.computeIfAbsent(lane, any -> new ArrayList<>())
                .add(new Line(number, named, id, options));
        messages++;
        bytes += size;
    }

    /** Empty unless the message itself chooses its queue. */
    private static Optional<String> ownLane(Message message) {
        return message.liteTopic()
                .map(it -> "lite " + it)
                .or(() -> message.messageGroup().map(it -> "group " + it))
                .or(() -> message.priority().stream().mapToObj(it -> "priority " + it).findAny());
    }

    /** Returns when all that was added is confirmed. */
    void flush() {
        List<List<Line>> requests = List.copyOf(window.values());
        window.clear();
        confirmedInWindow.clear();
        messages = 0;
        bytes = 0;
        patience = null;
        List<CompletableFuture<SendReceipt>> answers = requests.stream().map(this::send).toList();
        List<Failure> failures = new ArrayList<>();
        for (int i = 0; i < requests.size(); i++) {
            settle(requests.get(i), answers.get(i)).ifPresent(failures::add);
        }
        if (!failures.isEmpty()) {
            Failure first = Collections.min(failures, Comparator.comparingLong(Failure::line));
            String doubt =
                    failures.stream().anyMatch(Failure::mayBeStored)
                            ? "; lines from there on may be stored without a confirmation"
                            : "";
            throw stopAt(first.line, first.reason + doubt);
        }
    }

    private CompletableFuture<SendReceipt> send(List<Line> lines) {
        SendOptions options = lines.get(0).options;
        return lines.size() == 1
                ? producer.sendAsync(lines.get(0).message, options)
                : producer.sendAsync(lines.stream().map(Line::message).toList(), options);
    }

    private Optional<Failure> settle(List<Line> lines, CompletableFuture<SendReceipt> first) {
        boolean mayBeStored = false;
        for (int attempt = 0; ; attempt++) {
            String problem;
            boolean mayPass;
            try {
                confirm(lines, (attempt == 0 ? first : send(lines)).join());
                return Optional.empty();
            } catch (CompletionException e) {
                if (!(e.getCause() instanceof MqException failure)) {
                    throw e;
                }
                problem = failure.getMessage();
                mayBeStored |= failure instanceof SendFailedException it && it.mayBeStored();
                // A repeat of what is stored would be a second copy.
                mayPass = !(failure instanceof SendNotConfirmedException) && mayPass(failure);
                if (!mayPass && !mayBeStored && lines.size() > 1) {
                    return settleHalves(lines);
                }
            }
            if (!mayPass || !waitAfter(problem, attempt)) {
                return Optional.of(new Failure(lines.get(0).number, problem, mayBeStored));
            }
        }
    }

    /** Finds the line that is refused, or a size of batches that the broker takes. */
    private Optional<Failure> settleHalves(List<Line> lines) {
        List<Line> front = lines.subList(0, lines.size() / 2);
        List<Line> back = lines.subList(front.size(), lines.size());
        return settle(front, send(front)).or(() -> settle(back, send(back)));
    }

    /** A topic that moves is closed for a while, and then gone from its old broker. */
    private static boolean mayPass(MqException failure) {
        return failure.category() == ErrorCategory.BUSY
                || (failure.getCause() instanceof BrokerRefusedException it
                        && (it.code() == ResponseCode.TOPIC_NOT_EXIST
                                || Remarks.isClosedForSends(it.remark())));
    }

    private boolean waitAfter(String problem, int attempt) {
        if (patience == null) {
            patience = Deadline.after(PATIENCE, call.clock());
            call.warn("Waiting up to " + PATIENCE.toSeconds() + " s: " + problem);
        }
        call.admin().connections().routes().refreshIfOlderThan(topic, PAUSE);
        if (attempt > 0) { // a first failure may be as old as the window
            call.pause(PAUSE.toNanos());
        }
        return !patience.hasPassed();
    }

    private void confirm(List<Line> lines, SendReceipt receipt) {
        for (int i = 0; i < lines.size(); i++) {
            Line line = lines.get(i);
            confirmedInWindow.add(line.number);
            if (line.id.equals(receipt.messageIds().get(i))) {
                stored++;
                lastId = line.id;
            } else {
                repeats++;
            }
        }
        if (patience != null && !patience.hasPassed()) {
            patience = Deadline.after(PATIENCE, call.clock());
        }
    }

    /** The error that ends the command. All lines before this one must be confirmed. */
    CommandFailed stopAt(long line, String reason) {
        failedLine = OptionalLong.of(line);
        SortedSet<Long> later = confirmedInWindow.tailSet(line);
        String others =
                later.isEmpty()
                        ? "no later one"
                        : later.size() + " later ones up to line " + later.last();
        String confirmed =
                stored + repeats == 0
                        ? "Nothing is confirmed."
                        : "All lines before it are confirmed, and " + others + ".";
        return new CommandFailed("line " + line + ": " + reason + ". " + confirmed);
    }

    long stored() {
        return stored;
    }

    /** How many messages the topic has dropped for their keys. */
    long repeats() {
        return repeats;
    }

    String lastId() {
        return lastId;
    }

    OptionalLong failedLine() {
        return failedLine;
    }

    @Override
    public void close() {
        producer.close();
    }
}
