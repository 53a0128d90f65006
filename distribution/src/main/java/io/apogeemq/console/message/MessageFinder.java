package io.apogeemq.console.message;

import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.BrokerNode;
import io.apogeemq.client.admin.KeyMatches;
import io.apogeemq.client.admin.KeySearch;
import io.apogeemq.client.admin.LocatedMessage;
import io.apogeemq.client.admin.NotFoundException;
import io.apogeemq.common.error.MqException;
import io.apogeemq.common.message.MessageId;
import io.apogeemq.common.message.RecordFormatException;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.console.fanout.Answers;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Finds messages: by scanning queues, by key, and by any id.
 *
 * <p>A message has the id that its producer assigned, which all its copies share, and each copy has
 * an offset id. An offset id therefore also finds the other copies: the one that the producer saw
 * finds the dead letter.
 *
 * <p>Threads: safe for any thread.
 */
public final class MessageFinder {
    private static final int INDEX_PAGE = 64; // brokers return no more for a key
    private static final List<String> PENDING_TOPICS =
            List.of(TopicName.TIMER_WHEEL, TopicName.SCHEDULE, TopicName.TRANSACTION_HALF);
    private static final Comparator<LocatedMessage> NEWEST_FIRST =
            Comparator.comparing(Position::of).reversed();

    private final AdminClient admin;
    private final Supplier<Budget> budgets;

    public MessageFinder(AdminClient admin) {
        this(admin, Budget::ofSearch);
    }

    MessageFinder(AdminClient admin, Supplier<Budget> budgets) {
        this.admin = admin;
        this.budgets = budgets;
    }

    /** Looks at every message in the range of the search. */
    public Found scan(Search search) {
        return new TopicScan(admin.reader(search.topic()), search, budgets.get()).run();
    }

    /** Looks only at the messages that the brokers' index has for a key. */
    public Found byKey(Search search, String key) {
        admin.topics().route(search.topic()); // an unknown topic is no empty result
        Budget budget = budgets.get();
        List<MessageRow> rows = new ArrayList<>();
        Map<String, String> problems = new LinkedHashMap<>();
        Optional<Position> last = search.before();
        long scanned = 0;
        for (long until = search.latestMillis(); until >= search.fromMillis(); ) {
            List<LocatedMessage> page = indexPage(search, key, until, problems);
            if (page.isEmpty()) {
                break;
            }
            for (LocatedMessage located : page) {
                Position position = Position.of(located);
                if (last.isPresent() && position.compareTo(last.get()) >= 0) {
                    continue;
                }
                if (rows.size() == search.maxMessages() || (scanned > 0 && budget.isSpent())) {
                    return new Found(
                            rows,
                            scanned,
                            last.map(Position::text),
                            List.copyOf(problems.values()));
                }
                budget.spend(located.message());
                search.row(located).ifPresent(rows::add);
                last = Optional.of(position);
                scanned++;
            }
            // The oldest millisecond may have more. RocketMQ's index knows only seconds.
            long oldest = page.get(page.size() - 1).message().storeTimestamp();
            if (oldest == until && page.size() == INDEX_PAGE) {
                problems.put(
                        "",
                        "more than "
                                + INDEX_PAGE
                                + " messages of one millisecond have this key, so some may be"
                                + " missing; search with SQL92 instead: KEYS = '...'");
            }
            until = oldest < until ? oldest : until - 1;
            if (budget.isSpent() && scanned > 0) {
                return new Found(
                        rows, scanned, last.map(Position::text), List.copyOf(problems.values()));
            }
        }
        return new Found(rows, scanned, Optional.empty(), List.copyOf(problems.values()));
    }

    private List<LocatedMessage> indexPage(
            Search search, String key, long untilMillis, Map<String, String> problems) {
        var scope =
                new KeySearch(
                        search.topic(),
                        Optional.empty(),
                        INDEX_PAGE,
                        search.fromMillis(),
                        untilMillis);
        try {
            KeyMatches matches = admin.messages().byKey(scope, key);
            problems.putAll(matches.unanswered());
            return matches.messages().stream().sorted(NEWEST_FIRST).toList();
        } catch (NotFoundException e) {
            if (e.getMessage().contains("messageIndexEnable")) {
                problems.put("", e.getMessage());
            }
            return List.of();
        } catch (MqException e) {
            problems.put("", e.getMessage());
            return List.of();
        }
    }

    /** The copies of a message in the topic of the search. */
    public Found byId(Search search, String id) {
        admin.topics().route(search.topic());
        Copies copies = copies(id, List.of(search.topic()));
        List<MessageRow> rows =
                copies.messages().stream().flatMap(it -> search.row(it).stream()).toList();
        return new Found(rows, copies.messages().size(), Optional.empty(), copies.problems());
    }

    /** The stored message that an offset id names; empty for any other id. */
    public Optional<LocatedMessage> at(String id) {
        return offsetId(id)
                .flatMap(it -> admin.messages().atRegisteredBroker(Answers.onePerName(admin), it));
    }

    /**
     * Copies of one message, newest first.
     *
     * @param nextTopic the first topic that there was no time for
     */
    public record Copies(
            List<LocatedMessage> messages, Optional<String> nextTopic, List<String> problems) {}

    /** The copies of a message in these topics. */
    public Copies copies(String id, List<String> topics) {
        return copies(id, topics, false);
    }

    /** The copies of a message in the first of these topics that has any. */
    Copies firstCopies(String id, List<String> topics) {
        return copies(id, topics, true);
    }

    private Copies copies(String id, List<String> topics, boolean firstOnly) {
        Budget budget = budgets.get();
        List<BrokerNode> brokers = new ArrayList<>(Answers.onePerName(admin));
        List<String> problems = new ArrayList<>();
        Optional<LocatedMessage> named = Optional.empty();
        try {
            named = at(id);
        } catch (MqException e) {
            problems.add(e.getMessage());
        }
        if (named.isPresent() && topics.contains(named.get().message().topic())) {
            return new Copies(List.of(named.get()), Optional.empty(), problems);
        }
        String uniqueKey = named.map(it -> it.message().msgId()).orElse(id);
        List<LocatedMessage> found = new ArrayList<>();
        Optional<String> next = Optional.empty();
        for (int i = 0; i < topics.size() && (found.isEmpty() || !firstOnly); i++) {
            if (i > 0 && budget.isSpent()) {
                next = Optional.of(topics.get(i));
                break;
            }
            for (BrokerNode broker : List.copyOf(brokers)) {
                try {
                    var copies = admin.messages().byUniqueKeyOn(broker, topics.get(i), uniqueKey);
                    copies.forEach(it -> budget.spend(it.message()));
                    found.addAll(copies);
                } catch (MqException e) {
                    problems.add(e.getMessage());
                    brokers.remove(broker);
                }
            }
        }
        found.sort(NEWEST_FIRST);
        return new Copies(found, next, problems);
    }

    /** All topics that can have a copy of a message, first those that applications send to. */
    List<String> allTopics() {
        List<String> topics = new ArrayList<>(admin.topics().names());
        topics.removeIf(TopicName::isSystem);
        topics.sort(
                Comparator.comparing(TopicName::isRetry).thenComparing(TopicName::isDeadLetter));
        topics.addAll(PENDING_TOPICS);
        return topics;
    }

    /** Both kinds of id have the same length; only an offset id has a port in its place. */
    private static Optional<MessageId> offsetId(String id) {
        try {
            return Optional.of(MessageId.parse(id)).filter(place -> place.port() > 0);
        } catch (RecordFormatException e) {
            return Optional.empty();
        }
    }
}
