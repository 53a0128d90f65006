package io.apogeemq.broker.subscription;

import io.apogeemq.broker.offset.Progress;
import io.apogeemq.broker.offset.Reader;
import io.apogeemq.broker.state.Holdings;
import io.apogeemq.broker.subscription.AsideTable.Page;
import io.apogeemq.remoting.protocol.growth.Work;
import io.apogeemq.store.MessageStore;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Shows the messages that were set aside to lag, retention and moves.
 *
 * <p>Threads: any that may wait for the disk.
 *
 * @param isUnwanted whether the connected members want nothing of a page
 */
record AsideProgress(AsideTable table, MessageStore store, Predicate<Page> isUnwanted)
        implements Progress.Keeper {

    @Override
    public Optional<Reader> readerOf(String group, String topic) {
        return Optional.empty();
    }

    @Override
    public Progress.Aside aside(String group, String topic, int queueId) {
        if (table.isUnused()) {
            return Progress.Aside.NONE;
        }
        return Stream.of(Pile.Kind.values())
                .flatMap(kind -> table.pagesOf(new Pile(group, topic, queueId, kind)).stream())
                .filter(this::isOwed)
                .map(it -> new Progress.Aside(it.count(), it.first()))
                .reduce(Progress.Aside.NONE, Progress.Aside::plus);
    }

    @Override
    public boolean isAside(String group, String topic, int queueId, long offset) {
        return Stream.of(Pile.Kind.values())
                .anyMatch(
                        kind ->
                                table.find(new Pile(group, topic, queueId, kind), offset)
                                        .isPresent());
    }

    @Override
    public Stream<Progress.Place> placesIn(String topic) {
        return table.pages().stream()
                .filter(it -> it.pile().storedTopic().equals(topic) && isOwed(it))
                .map(
                        it ->
                                new Progress.Place(
                                        it.pile().group(), topic, it.pile().queueId(), it.first()));
    }

    Stream<Work> work(Holdings.Scope scope) {
        Map<String, Long> byGroup = new TreeMap<>();
        table.pages().stream()
                .filter(it -> scope.has(it.pile().topic()) && isOwed(it))
                .forEach(it -> byGroup.merge(it.pile().group(), (long) it.count(), Long::sum));
        return byGroup.entrySet().stream()
                .map(
                        it ->
                                Work.of(
                                        Work.Fate.AWAITED,
                                        it.getValue(),
                                        "%d messages that wait until the members of group '%s' have the same subscriptions"
                                                .formatted(it.getValue(), it.getKey())));
    }

    private boolean isOwed(Page page) {
        return page.pile().isOfRetries() || !isUnwanted.test(page);
    }

    /** Physical offset of the oldest message; 2^63-1 if there is none. The archive keeps a pile that begins there. */
    long oldestNeeded() {
        Map<Pile, Long> firsts = new HashMap<>();
        table.pages().forEach(it -> firsts.putIfAbsent(it.pile(), it.first()));
        return firsts.entrySet().stream()
                .mapToLong(
                        it ->
                                store.physicalOffset(
                                        it.getKey().storedTopic(),
                                        it.getKey().queueId(),
                                        it.getValue()))
                .min()
                .orElse(Long.MAX_VALUE);
    }
}
