package io.apogeemq.console.message;

import io.apogeemq.admin.output.message.RelatedRecords;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.BrokerNode;
import io.apogeemq.client.admin.KeyMatches;
import io.apogeemq.client.admin.KeySearch;
import io.apogeemq.client.admin.LocatedMessage;
import io.apogeemq.client.admin.NotFoundException;
import io.apogeemq.client.error.BrokerRefusedException;
import io.apogeemq.common.error.MqException;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.message.MessageId;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.console.roster.Answers;
import io.apogeemq.console.roster.Lineup;
import io.apogeemq.console.roster.Roster;
import io.apogeemq.http.HttpError;
import io.apogeemq.remoting.code.Remarks;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.protocol.query.MessageState;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.function.Function;
import java.util.function.Predicate;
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
    private static final int MAX_ROWS_WITH_STATES = 50; // each takes a request
    private static final List<String> PENDING_TOPICS =
            List.of(TopicName.TIMER_WHEEL, TopicName.SCHEDULE, TopicName.TRANSACTION_HALF);
    private static final Comparator<LocatedMessage> NEWEST_FIRST =
            Comparator.comparing(Position::of).reversed();

    private final AdminClient admin;
    private final Roster roster;
    private final Supplier<Budget> budgets;

    public MessageFinder(AdminClient admin, Roster roster) {
        this(admin, roster, Budget::ofSearch);
    }

    MessageFinder(AdminClient admin, Roster roster, Supplier<Budget> budgets) {
        this.admin = admin;
        this.roster = roster;
        this.budgets = budgets;
    }

    /** Looks at every message in the range of the search. */
    public Found scan(Search search) {
        return scan(search, Optional.empty());
    }

    Found scan(Search search, Optional<QueueWindow> window) {
        Lineup brokers = roster.of(search.topic());
        return new TopicScan(admin.reader(search.topic()), search, budgets.get())
                .run(brokers, window);
    }

    /** Looks only at the messages that the brokers' index has for a key. */
    public Found byKey(Search search, String key) {
        Lineup brokers = roster.of(search.topic());
        Budget budget = budgets.get();
        List<MessageRow> rows = new ArrayList<>();
        Set<String> problems = new CopyOnWriteArraySet<>();
        Optional<Position> last = search.before();
        long scanned = 0;
        for (long until = search.latestMillis(); until >= search.fromMillis(); ) {
            var scope =
                    new KeySearch(
                            search.topic(),
                            Optional.empty(),
                            INDEX_PAGE,
                            search.fromMillis(),
                            until);
            Answers<List<LocatedMessage>> answers =
                    brokers.ask(it -> withWaiting(it, scope, key, problems));
            problems.addAll(answers.problems());
            brokers = brokers.without(answers.failures().keySet());
            List<LocatedMessage> page =
                    answers.values().stream()
                            .flatMap(List::stream)
                            .sorted(NEWEST_FIRST)
                            .limit(INDEX_PAGE)
                            .toList();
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
                            rows, scanned, last.map(Position::text), List.copyOf(problems));
                }
                budget.spend(located.message());
                Optional<MessageRow> row = search.row(located);
                budget.spendBytes(search.inflatedBytes().getAsLong());
                row.ifPresent(rows::add);
                row.ifPresent(it -> budget.spendOnRow(located.message()));
                last = Optional.of(position);
                scanned++;
            }
            // The oldest millisecond may have more. RocketMQ's index knows only seconds.
            long oldest = page.get(page.size() - 1).message().storeTimestamp();
            if (oldest == until && page.size() == INDEX_PAGE) {
                problems.add(
                        "more than "
                                + INDEX_PAGE
                                + " messages of one millisecond have this key, so some may be"
                                + " missing; search with SQL92 instead: KEYS = '...'");
            }
            until = oldest < until ? oldest : until - 1;
            if (budget.isSpent() && scanned > 0) {
                return new Found(rows, scanned, last.map(Position::text), List.copyOf(problems));
            }
        }
        return new Found(rows, scanned, Optional.empty(), List.copyOf(problems));
    }

    /** The newest messages with a key on one broker. One that has no index fails. */
    List<LocatedMessage> indexed(BrokerNode broker, KeySearch scope, String key) {
        return unlessNone(() -> admin.messages().byKeyOn(broker, scope, key), List.of());
    }

    /** The same, but none if the user may not read the topic. */
    List<LocatedMessage> readable(BrokerNode broker, KeySearch scope, String key) {
        try {
            return indexed(broker, scope, key);
        } catch (BrokerRefusedException e) {
            if (e.code() == ResponseCode.NO_PERMISSION) {
                return List.of();
            }
            throw e;
        }
    }

    /** The records with the id and the topic of a message on another broker. */
    List<LocatedMessage> twinsOn(BrokerNode broker, MessageExt message) {
        var scope =
                new KeySearch(
                        message.addressedTopic(), Optional.empty(), INDEX_PAGE, 0, Long.MAX_VALUE);
        try {
            return admin.messages()
                    .findOn(broker, scope, message.msgId(), true)
                    .map(KeyMatches::messages)
                    .orElse(List.of());
        } catch (NotFoundException e) {
            return List.of();
        }
    }

    private List<LocatedMessage> withWaiting(
            BrokerNode broker, KeySearch scope, String key, Set<String> gaps) {
        return find(broker, scope, key, false, gaps).orElseGet(() -> indexed(broker, scope, key));
    }

    /** Empty if the broker can search neither for waiting messages nor in all topics. It adds to {@code gaps} what it has left out. */
    private Optional<List<LocatedMessage>> find(
            BrokerNode broker, KeySearch scope, String key, boolean isId, Set<String> gaps) {
        Optional<KeyMatches> found =
                unlessNone(
                        () -> admin.messages().findOn(broker, scope, key, isId),
                        Optional.of(new KeyMatches(List.of(), new TreeMap<>())));
        found.ifPresent(it -> it.unanswered().forEach((name, why) -> gaps.add(name + ": " + why)));
        return found.map(KeyMatches::messages);
    }

    private static <T> T unlessNone(Supplier<T> search, T none) {
        try {
            return search.get();
        } catch (NotFoundException e) {
            if (Remarks.lacksKeyIndex(e.getMessage())) {
                throw e;
            }
            return none;
        }
    }

    /** The newest messages with a key, on the brokers that can search in this way; empty topic: in all. */
    public Copies withKey(String key, String topic) {
        var scope = new KeySearch(topic, Optional.empty(), MAX_ROWS_WITH_STATES, 0, Long.MAX_VALUE);
        Set<String> problems = new CopyOnWriteArraySet<>();
        Answers<List<LocatedMessage>> answers =
                roster.all()
                        .ask(
                                it ->
                                        topic.isEmpty()
                                                ? find(it, scope, key, false, problems)
                                                        .orElse(List.of())
                                                : withWaiting(it, scope, key, problems));
        problems.addAll(answers.problems());
        return new Copies(
                answers.values().stream()
                        .flatMap(List::stream)
                        .sorted(NEWEST_FIRST)
                        .limit(MAX_ROWS_WITH_STATES)
                        .toList(),
                Optional.empty(),
                List.copyOf(problems));
    }

    /** The problems of a search by key or id, and what it misses in this topic. */
    List<String> withLimitOfIndex(List<String> problems, String topic) {
        if (topic.isEmpty()) {
            return problems;
        }
        List<String> all = new ArrayList<>(problems);
        limitOfIndex(topic)
                .ifPresent(
                        it ->
                                all.add(
                                        "topic '%s' %s; search the topic with SQL92 instead: KEYS = '...' or UNIQ_KEY = '...'"
                                                .formatted(topic, it)));
        return all;
    }

    private Optional<String> limitOfIndex(String topic) {
        try {
            return roster
                    .of(topic)
                    .ask(it -> admin.cluster().contents(it.address()).topic(topic))
                    .values()
                    .stream()
                    .flatMap(Optional::stream)
                    .flatMap(it -> it.layout().limitOfIndex().stream())
                    .findAny();
        } catch (MqException | HttpError e) {
            // The search has its result, and has reported the brokers that fail.
            return Optional.empty();
        }
    }

    /** The same rows, the first ones with their states. A broker that fails leaves them without. */
    public List<MessageRow> withStates(List<MessageRow> rows) {
        if (rows.isEmpty()) {
            return rows;
        }
        Map<MessageRow, List<MessageState>> states = new ConcurrentHashMap<>();
        List<MessageRow> first = rows.subList(0, Math.min(rows.size(), MAX_ROWS_WITH_STATES));
        Lineup brokers = roster.all();
        Answers<BrokerNode> told =
                brokers.ask(
                        broker -> {
                            for (MessageRow row : first) {
                                if (row.brokerName().equals(broker.brokerName())) {
                                    long offset =
                                            MessageId.parse(row.offsetMsgId()).physicalOffset();
                                    states.put(
                                            row, admin.messages().states(broker.address(), offset));
                                }
                            }
                            return broker;
                        });
        addStatesElsewhere(brokers.without(told.silent()), first, states);
        return rows.stream().map(it -> it.with(states.getOrDefault(it, List.of()))).toList();
    }

    /** A retry or a dead letter may be on any broker. Without its answer, no row says "consumed". */
    private void addStatesElsewhere(
            Lineup brokers, List<MessageRow> rows, Map<MessageRow, List<MessageState>> states) {
        Set<MessageRow> unsure = ConcurrentHashMap.newKeySet();
        Answers<BrokerNode> answers =
                brokers.ask(
                        broker -> {
                            Budget budget = budgets.get();
                            for (MessageRow row : rows) {
                                if (row.brokerName().equals(broker.brokerName())
                                        || states.getOrDefault(row, List.of()).isEmpty()) {
                                    continue;
                                }
                                if (budget.isSpent()) {
                                    unsure.add(row);
                                } else {
                                    var there =
                                            RelatedRecords.statesOn(
                                                    admin.messages(), broker, row.followed());
                                    states.merge(row, there, RelatedRecords::merge);
                                }
                            }
                            return broker;
                        });
        for (MessageRow row : answers.problems().isEmpty() ? unsure : rows) {
            states.computeIfPresent(row, (it, all) -> withoutConsumed(all));
        }
    }

    private static List<MessageState> withoutConsumed(List<MessageState> states) {
        return states.stream().filter(it -> it.kind() != MessageState.Kind.CONSUMED).toList();
    }

    /** The copies of a message in the topic of the search. */
    public Found byId(Search search, String id) {
        Copies copies =
                copies(
                        roster.of(search.topic()),
                        id,
                        search.topic(),
                        () -> List.of(search.topic()),
                        false);
        List<MessageRow> rows =
                copies.messages().stream().flatMap(it -> search.row(it).stream()).toList();
        return new Found(rows, copies.messages().size(), Optional.empty(), copies.problems());
    }

    /**
     * The stored message that an offset id names; empty for any other id. A broker that fails
     * counts only if no other has the message.
     */
    public Optional<LocatedMessage> at(String id) {
        Answers<Optional<LocatedMessage>> answers = at(roster.all(), id);
        Optional<LocatedMessage> found = first(answers);
        if (found.isEmpty() && !answers.failures().isEmpty()) {
            throw answers.failures().values().iterator().next();
        }
        return found;
    }

    private Answers<Optional<LocatedMessage>> at(Lineup brokers, String id) {
        Optional<MessageId> place = MessageId.tryParse(id);
        if (place.isEmpty()) {
            return new Answers<>(List.of(), Map.of(), brokers.missing());
        }
        Function<BrokerNode, Optional<LocatedMessage>> lookup =
                broker -> admin.messages().atRegisteredBroker(List.of(broker), place.get());
        String address = place.get().address().getHostAddress() + ":" + place.get().port();
        var named = brokers.where(broker -> broker.address().equals(address)).ask(lookup);
        // The message may be on a slave, or its broker may have another address by now.
        Predicate<Optional<LocatedMessage>> isExact =
                found ->
                        found.filter(it -> it.message().offsetMsgId().equals(place.get().text()))
                                .isPresent();
        if (named.values().stream().anyMatch(isExact) || !named.failures().isEmpty()) {
            return named;
        }
        var all = brokers.ask(lookup);
        return all.values().stream().anyMatch(isExact)
                ? new Answers<>(
                        all.values().stream().filter(isExact).toList(),
                        all.failures(),
                        brokers.missing())
                : all;
    }

    private static Optional<LocatedMessage> first(Answers<Optional<LocatedMessage>> answers) {
        return answers.values().stream().flatMap(Optional::stream).findFirst();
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
        Lineup all = roster.all();
        Answers<Optional<LocatedMessage>> places = at(all, id);
        Optional<LocatedMessage> named = first(places);
        if (named.isPresent() && topics.contains(named.get().message().topic())) {
            return new Copies(List.of(named.get()), Optional.empty(), List.of());
        }
        return topicByTopic(
                all.without(places.failures().keySet()),
                named.map(it -> it.message().msgId()).orElse(id),
                topics,
                false,
                new Copies(List.of(), Optional.empty(), places.problems()));
    }

    /**
     * The copies of a message, with those that wait.
     *
     * @param topic empty: all
     * @param fromTopic where the search goes on for the brokers that are asked topic by topic
     * @param firstOnly whether those are asked only until one topic has a copy
     */
    Copies copies(String id, String topic, String fromTopic, boolean firstOnly) {
        return copies(
                roster.all(),
                id,
                topic,
                () -> {
                    List<String> topics = topic.isEmpty() ? allTopics() : List.of(topic);
                    return topics.subList(Math.max(0, topics.indexOf(fromTopic)), topics.size());
                },
                firstOnly);
    }

    private Copies copies(
            Lineup all, String id, String topic, Supplier<List<String>> topics, boolean firstOnly) {
        Answers<Optional<LocatedMessage>> places = at(all, id);
        Optional<LocatedMessage> named = first(places);
        if (named.map(LocatedMessage::message)
                .filter(it -> List.of("", it.topic(), it.addressedTopic()).contains(topic))
                .isPresent()) {
            return new Copies(List.of(named.get()), Optional.empty(), List.of());
        }
        String uniqueKey = named.map(it -> it.message().msgId()).orElse(id);
        var scope = new KeySearch(topic, Optional.empty(), INDEX_PAGE, 0, Long.MAX_VALUE);
        Set<String> problems = new CopyOnWriteArraySet<>(places.problems());
        Set<String> unable = ConcurrentHashMap.newKeySet();
        Answers<List<LocatedMessage>> answers =
                all.without(places.failures().keySet())
                        .ask(
                                broker -> {
                                    var found = find(broker, scope, uniqueKey, true, problems);
                                    if (found.isEmpty()) {
                                        unable.add(broker.brokerName());
                                    }
                                    return found.orElse(List.of());
                                });
        problems.addAll(answers.problems());
        return topicByTopic(
                all.named(unable),
                uniqueKey,
                unable.isEmpty() ? List.of() : topics.get(),
                firstOnly,
                new Copies(
                        answers.values().stream().flatMap(List::stream).toList(),
                        Optional.empty(),
                        List.copyOf(problems)));
    }

    /** Adds to what is known. RocketMQ's brokers search one topic at a time. */
    private Copies topicByTopic(
            Lineup asked, String uniqueKey, List<String> topics, boolean firstOnly, Copies known) {
        Budget budget = budgets.get();
        Lineup brokers = asked;
        Set<String> problems = new LinkedHashSet<>(known.problems());
        List<LocatedMessage> found = new ArrayList<>(known.messages());
        Optional<String> next = Optional.empty();
        for (int i = 0; i < topics.size() && (found.isEmpty() || !firstOnly); i++) {
            if (i > 0 && budget.isSpent()) {
                next = Optional.of(topics.get(i));
                break;
            }
            String topic = topics.get(i);
            Answers<List<LocatedMessage>> answers =
                    brokers.ask(it -> admin.messages().byUniqueKeyOn(it, topic, uniqueKey));
            for (List<LocatedMessage> copies : answers.values()) {
                copies.forEach(it -> budget.spend(it.message()));
                found.addAll(copies);
            }
            problems.addAll(answers.problems());
            // A refusal may be about this topic alone.
            brokers = brokers.without(answers.silent());
        }
        found.sort(NEWEST_FIRST);
        return new Copies(found, next, List.copyOf(problems));
    }

    /** All topics that can have a copy of a message, first those that applications send to. */
    private List<String> allTopics() {
        List<String> topics = new ArrayList<>(admin.topics().names());
        topics.removeIf(TopicName::isSystem);
        topics.sort(
                Comparator.comparing(TopicName::isRetry).thenComparing(TopicName::isDeadLetter));
        topics.addAll(PENDING_TOPICS);
        return topics;
    }
}
