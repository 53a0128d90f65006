package io.apogeemq.broker.topic;

import io.apogeemq.broker.state.Confirmations;
import io.apogeemq.broker.state.StateEntry;
import io.apogeemq.broker.state.StateJournal;
import io.apogeemq.broker.state.StateTable;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.command.HeaderFields;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.json.JsonOut;
import io.apogeemq.remoting.json.JsonValue;
import io.apogeemq.store.MessageStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Deleted topics whose messages are still there. Removing those can't be undone, so each member waits until the record of the
 * deletion is confirmed. Until then the name can't be used again. Only messages before the record go.
 *
 * <p>Threads: safe for any but the io threads; the dispatch thread removes the messages.
 */
public final class TopicDeletions extends StateTable implements TopicDependent {
    private static final String NAME = "topic-deletions";

    private final StateJournal journal;
    private final TopicConfigs topics;
    private final MessageStore store;

    /** By topic, the end of its record. The file may list more: removing messages again does no harm. */
    private final Map<String, Long> pending = new ConcurrentHashMap<>();

    private TopicDeletions(StateJournal journal, TopicConfigs topics, MessageStore store) {
        super(NAME, "topicDeletions.json", Trait.CAN_BE_REBUILT);
        this.journal = journal;
        this.topics = topics;
        this.store = store;
    }

    public static TopicDeletions open(
            StateJournal journal, TopicConfigs topics, MessageStore store) {
        TopicDeletions deletions = journal.open(new TopicDeletions(journal, topics, store));
        topics.addDependent(deletions);
        return deletions;
    }

    /** Whether a topic is deleted, but may still have queues. */
    public boolean isPending(String topic) {
        return pending.containsKey(topic);
    }

    /** Deletes a topic with its messages, also those that wait for it in internal topics. */
    CompletableFuture<Optional<String>> delete(
            String topic, HeaderFields request, Confirmations confirmations, Executor executor) {
        journal.change(
                () ->
                        topics.allowsDeletion(topic, request)
                                ? entriesForDeleting(topics.withCompanions(topic))
                                : List.of());
        long end = pending.getOrDefault(topic, 0L);
        return finish(confirmations, executor)
                .thenComposeAsync(
                        outcome ->
                                deleteStragglers(topic, end)
                                        ? finish(confirmations, executor)
                                        : CompletableFuture.completedFuture(outcome),
                        executor);
    }

    /** Deletes the messages of topics that don't exist; spares one that was created in the meantime. */
    CompletableFuture<Optional<String>> deleteQueuesOf(
            List<String> unused, Confirmations confirmations, Executor executor) {
        journal.change(
                () ->
                        entriesForDeleting(
                                unused.stream()
                                        .filter(topic -> topics.find(topic).isEmpty())
                                        .toList()));
        return finish(confirmations, executor);
    }

    /** Their messages go within a second after the change is confirmed. */
    List<StateEntry> entriesForDeleting(List<String> unwanted) {
        List<StateEntry> entries = topics.entriesForDeleted(unwanted);
        unwanted.forEach(topic -> entries.add(StateEntry.removal(NAME, topic)));
        return entries;
    }

    /** Messages that were on their way lie behind the record. */
    private boolean deleteStragglers(String topic, long recordEnd) {
        return store.offsets().max() > recordEnd
                && journal.change(
                        () ->
                                topics.find(topic).isPresent()
                                        ? List.of()
                                        : List.of(StateEntry.removal(NAME, topic)));
    }

    private CompletableFuture<Optional<String>> finish(
            Confirmations confirmations, Executor executor) {
        return confirmations
                .confirm()
                .thenComposeAsync(
                        outcome -> journal.read(this::removeConfirmed).thenApply(done -> outcome),
                        executor);
    }

    private CompletableFuture<Void> removeConfirmed() {
        List<CompletableFuture<Void>> removals = new ArrayList<>();
        pending.forEach(
                (topic, end) -> {
                    // A master has created the topic again only if the deletion was confirmed.
                    if (journal.isFinal(end) || topics.find(topic).isPresent()) {
                        removals.add(
                                store.deleteTopicBelow(topic, end)
                                        .thenRun(() -> pending.remove(topic, end))
                                        .whenComplete(
                                                (done, failure) ->
                                                        store.failingTasks()
                                                                .completed(
                                                                        "deleted-queues",
                                                                        failure)));
                    }
                });
        return CompletableFuture.allOf(removals.toArray(CompletableFuture[]::new));
    }

    @Override
    public List<StateEntry> entriesFor(TopicConfig topic) {
        if (isPending(topic.topicName())) {
            throw RequestRefused.busy(
                    "topic '" + topic.topicName() + "' is being deleted, try again");
        }
        return List.of();
    }

    // ---- the journal's side

    @Override
    public void apply(List<StateEntry> entries, long endOffset) {
        entries.forEach(entry -> pending.put(entry.key(), endOffset));
    }

    @Override
    public Consumer<JsonOut> snapshot() {
        Map<String, Long> copy = new TreeMap<>(pending);
        return out -> {
            out.name("pending").beginObject();
            copy.forEach(out::member);
            out.endObject();
        };
    }

    @Override
    public void restore(JsonObject snapshot) {
        Map<String, Long> read =
                snapshot.objectOrEmpty("pending").toMap(JsonValue::asString, JsonValue::asLong);
        pending.clear();
        pending.putAll(read);
    }

    @Override
    public void loaded(boolean isComplete) {
        long logEnd = store.offsets().max();
        pending.entrySet()
                .removeIf(
                        it ->
                                it.getValue() > logEnd
                                        || store.wasDeletedAfter(it.getKey(), it.getValue() - 1));
    }

    @Override
    public void tick() {
        removeConfirmed();
    }
}
