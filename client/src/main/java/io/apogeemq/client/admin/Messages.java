package io.apogeemq.client.admin;

import io.apogeemq.client.admin.MessageTrack.Outcome;
import io.apogeemq.client.compress.UnpackedMessages;
import io.apogeemq.client.error.BrokerRefusedException;
import io.apogeemq.common.error.MqException;
import io.apogeemq.common.group.ConsumeType;
import io.apogeemq.common.group.MessageModel;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.message.MessageId;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.common.message.RecordDecoder;
import io.apogeemq.common.message.RecordFormatException;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.protocol.admin.ConsumeMessageDirectlyRequestHeader;
import io.apogeemq.remoting.protocol.admin.ConsumeMessageDirectlyResult;
import io.apogeemq.remoting.protocol.group.ConsumerConnection;
import io.apogeemq.remoting.protocol.guard.OnlyVisible;
import io.apogeemq.remoting.protocol.heartbeat.SubscriptionData;
import io.apogeemq.remoting.protocol.query.MessageEvent;
import io.apogeemq.remoting.protocol.query.MessageState;
import io.apogeemq.remoting.protocol.query.QueryMessageRequestHeader;
import io.apogeemq.remoting.protocol.query.ViewMessageRequestHeader;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Finds messages by offset id, key, tag or producer-assigned id, and looks up their status in the
 * consumer groups.
 *
 * <p>Searches ask all brokers of the topic, and only report a message as missing if all of them
 * responded.
 *
 * <p>Threads: safe for any thread; each operation waits for its response.
 */
public final class Messages {
    private static final int MAX_COPIES = 32; // brokers return no more for an id
    private static final Comparator<LocatedMessage> OLDEST_FIRST =
            Comparator.comparingLong(it -> it.message().storeTimestamp());

    private final AdminCalls calls;
    private final Cluster cluster;
    private final Topics topics;
    private final Groups groups;
    private final Backlog backlog;

    Messages(AdminCalls calls, Cluster cluster, Topics topics, Groups groups, Backlog backlog) {
        this.cluster = cluster;
        this.calls = calls;
        this.topics = topics;
        this.groups = groups;
        this.backlog = backlog;
    }

    /**
     * The message with an offset id. The brokers of the topic's route are asked first: the address in the id
     * may be of another network, or another broker's by now.
     *
     * @throws NotFoundException if the topic doesn't exist, or no message starts at the offset
     * @throws ServerUnreachableException if the broker in the id doesn't respond
     */
    public LocatedMessage at(String topic, MessageId id) {
        List<BrokerNode> members = BrokerNode.membersOf(topics.route(topic).brokerDatas());
        String address = addressOf(id);
        Optional<BrokerNode> named = named(members, id);
        return atReachableBroker(members, topic, id)
                .orElseGet(
                        () ->
                                new LocatedMessage(
                                        named.map(BrokerNode::brokerName).orElse(address),
                                        firstOf(recordAt(topic, id, address))));
    }

    private static Optional<BrokerNode> named(List<BrokerNode> brokers, MessageId id) {
        return brokers.stream().filter(it -> it.address().equals(addressOf(id))).findFirst();
    }

    private Optional<LocatedMessage> atReachableBroker(
            List<BrokerNode> brokers, String topic, MessageId id) {
        try {
            return atRegisteredBroker(brokers, topic, id);
        } catch (ServerUnreachableException e) {
            return Optional.empty(); // the address in the id may still answer
        }
    }

    /** Where to send a request about the message with this id. */
    String brokerOf(MessageId id) {
        return brokerOf(id, brokers -> atReachableBroker(brokers, "", id));
    }

    /** The master of the broker that has the message; failing that, the address in the id. */
    private String brokerOf(
            MessageId id, Function<List<BrokerNode>, Optional<LocatedMessage>> search) {
        try {
            return search.apply(cluster.brokers())
                    .map(found -> cluster.master(found.brokerName()).address())
                    .orElse(addressOf(id));
        } catch (MqException e) {
            return addressOf(id); // needs neither a NameServer nor the right to read the message
        }
    }

    /**
     * The message with an offset id, if a registered broker has it. Unlike {@link #at} it never
     * connects to the address in the id, so the id may come from anyone, and from a broker that has
     * another address by now.
     */
    public Optional<LocatedMessage> atRegisteredBroker(List<BrokerNode> brokers, MessageId id) {
        return atRegisteredBroker(brokers, "", id);
    }

    /** Apache's tools show ids with a broker's present address. Those count if no record was stored with the id. */
    private Optional<LocatedMessage> atRegisteredBroker(
            List<BrokerNode> brokers, String topic, MessageId id) {
        Optional<LocatedMessage> atPresentAddress = Optional.empty();
        List<BrokerNode> named =
                brokers.stream().filter(it -> it.address().equals(addressOf(id))).toList();
        MqException failure = null;
        for (BrokerNode broker :
                Stream.concat(named.stream(), brokers.stream()).distinct().toList()) {
            try {
                byte[] record = recordAt(topic, id, broker.address());
                MessageExt message = firstOf(record);
                if (message.offsetMsgId().equals(id.text())) {
                    return Optional.of(new LocatedMessage(broker.brokerName(), message));
                }
                if (named.contains(broker)) {
                    atPresentAddress =
                            Optional.of(new LocatedMessage(broker.brokerName(), message));
                }
            } catch (NotFoundException | RecordFormatException e) {
                // No record starts there on this broker.
            } catch (MqException e) {
                failure = e;
            }
        }
        if (failure != null) {
            throw failure;
        }
        return atPresentAddress;
    }

    /** Apache's brokers return a packed batch for the offset id of its first message. */
    private static MessageExt firstOf(byte[] record) {
        return UnpackedMessages.messagesOf(RecordDecoder.decode(ByteBuffer.wrap(record))).get(0);
    }

    private byte[] recordAt(String topic, MessageId id, String address) {
        try {
            return calls.ask(
                            "the lookup of message '" + id + "'",
                            address,
                            RequestCode.VIEW_MESSAGE_BY_ID,
                            new ViewMessageRequestHeader(topic, id.physicalOffset()))
                    .body();
        } catch (BrokerRefusedException e) {
            if (e.code() == ResponseCode.SYSTEM_ERROR) { // the response to an invalid offset
                throw new NotFoundException(
                        "no message '"
                                + id
                                + "': broker '"
                                + address
                                + "' says '"
                                + e.remark()
                                + "'; the id is wrong, or the message has expired");
            }
            throw e;
        }
    }

    /** The newest messages with a key. */
    public KeyMatches byKey(KeySearch search, String key) {
        return query(
                search,
                key,
                false,
                "K",
                message -> message.keys().contains(key) || hasUniqueKey(message, key),
                "key '" + key + "'");
    }

    /**
     * Like {@link #byKey}, on one broker and in any order.
     *
     * @throws NotFoundException if it has none, with the reason that it gives
     */
    public List<LocatedMessage> byKeyOn(BrokerNode broker, KeySearch search, String key) {
        var header =
                new QueryMessageRequestHeader(
                        search.topic(),
                        key,
                        search.maxMessages(),
                        search.beginMillis(),
                        search.endMillis(),
                        false,
                        "K");
        return relatedOn(broker, header, "key '" + key + "'").messages().stream()
                .filter(it -> it.message().keys().contains(key) || hasUniqueKey(it.message(), key))
                .toList();
    }

    /** The newest messages with a tag; not all brokers support this. */
    public KeyMatches byTag(KeySearch search, String tag) {
        return query(
                search,
                tag,
                false,
                "T",
                message -> message.tags().filter(tag::equals).isPresent(),
                "tag '" + tag + "'");
    }

    /**
     * The messages with a producer-assigned id. There are several if the producer retried after a
     * broker had stored the message.
     */
    public KeyMatches byUniqueKey(KeySearch search, String uniqueKey) {
        return query(
                search,
                uniqueKey,
                true,
                "",
                message -> hasUniqueKey(message, uniqueKey),
                "id '" + uniqueKey + "'");
    }

    /**
     * The newest messages with a producer-assigned id in a topic of one broker, in storage order.
     * Needs no route, so it also searches the broker's internal topics.
     */
    public List<LocatedMessage> byUniqueKeyOn(BrokerNode broker, String topic, String uniqueKey) {
        var header =
                new QueryMessageRequestHeader(
                        topic, uniqueKey, MAX_COPIES, 0, Long.MAX_VALUE, true, "");
        try {
            return relatedOn(broker, header, "id '" + uniqueKey + "'").messages().stream()
                    .filter(it -> hasUniqueKey(it.message(), uniqueKey))
                    .sorted(Comparator.comparingLong(it -> it.message().physicalOffset()))
                    .toList();
        } catch (NotFoundException e) {
            return List.of();
        }
    }

    /**
     * Like {@link #byKey}, but also finds messages that wait for their time or their commit. Without a topic it searches
     * all topics that the user may read. RocketMQ's brokers can do neither.
     *
     * @param isUniqueKey whether only the producer-assigned id counts
     */
    public KeyMatches find(KeySearch search, String key, boolean isUniqueKey) {
        QueryMessageRequestHeader header = header(search, key, isUniqueKey, isUniqueKey ? "" : "K");
        String words = (isUniqueKey ? "id '" : "key '") + key + "'";
        return query(
                search,
                words,
                (name, address) -> {
                    Optional<KeyMatches> found = findOn(name, address, header, words);
                    if (found.isEmpty() && search.topic().isEmpty()) {
                        throw new NotFoundException(
                                "broker '" + name + "' can search only a topic that is named");
                    }
                    return found.orElseGet(() -> messagesOn(name, address, header, words));
                },
                it -> hasUniqueKey(it, key) || (!isUniqueKey && it.keys().contains(key)));
    }

    /**
     * Like {@link #find}, on one broker and in any order; empty if that broker can't search in this way.
     *
     * @throws NotFoundException if it has none, with the reason that it gives
     */
    public Optional<KeyMatches> findOn(
            BrokerNode broker, KeySearch search, String key, boolean isUniqueKey) {
        return findOn(
                broker.brokerName(),
                broker.address(),
                header(search, key, isUniqueKey, ""),
                "key '" + key + "'");
    }

    private Optional<KeyMatches> findOn(
            String brokerName, String address, QueryMessageRequestHeader header, String words) {
        return AdminCalls.ifSupported(
                () ->
                        messagesOn(
                                brokerName,
                                address,
                                RequestCode.FIND_MESSAGES,
                                header.topic(),
                                header,
                                words));
    }

    /**
     * What has become of a message: its own state, or its state in each group in which it has failed. Empty on
     * RocketMQ's brokers.
     *
     * @param physicalOffset of any of its records on that broker
     */
    public List<MessageState> states(String brokerAddress, long physicalOffset) {
        return calls.askIfSupported(
                        "the state of the message at offset " + physicalOffset,
                        brokerAddress,
                        RequestCode.GET_MESSAGE_STATES,
                        new ViewMessageRequestHeader("", physicalOffset))
                .map(it -> it.as(MessageState::listFromJson))
                .orElse(List.of());
    }

    /**
     * All that has happened to a message on one broker, in the groups that the user may see. Empty on RocketMQ's brokers.
     *
     * @param physicalOffset of any of its records on that broker
     */
    public List<MessageEvent> history(String brokerAddress, long physicalOffset) {
        return calls.askIfSupported(
                        "the history of the message at offset " + physicalOffset,
                        brokerAddress,
                        RequestCode.GET_MESSAGE_HISTORY,
                        new ViewMessageRequestHeader("", physicalOffset))
                .map(it -> it.as(MessageEvent::listFromJson))
                .orElse(List.of());
    }

    private static boolean hasUniqueKey(MessageExt message, String key) {
        return message.property(PropertyKeys.UNIQUE_KEY).filter(key::equals).isPresent();
    }

    private KeyMatches query(
            KeySearch search,
            String key,
            boolean isUniqueKey,
            String indexType,
            Predicate<MessageExt> isMeant,
            String words) {
        QueryMessageRequestHeader header = header(search, key, isUniqueKey, indexType);
        return query(
                search,
                words,
                (name, address) -> messagesOn(name, address, header, words),
                isMeant);
    }

    private static QueryMessageRequestHeader header(
            KeySearch search, String key, boolean isUniqueKey, String indexType) {
        return new QueryMessageRequestHeader(
                search.topic(),
                key,
                search.maxMessages(),
                search.beginMillis(),
                search.endMillis(),
                isUniqueKey,
                indexType);
    }

    /** By name, the address of each master, or of a slave in its place. */
    private Map<String, String> brokersOf(KeySearch search) {
        Map<String, String> addresses = new LinkedHashMap<>();
        if (search.topic().isEmpty()) {
            search.cluster()
                    .map(cluster::brokers)
                    .orElseGet(cluster::brokers)
                    .forEach(it -> addresses.putIfAbsent(it.brokerName(), it.address()));
        } else {
            topics.brokers(search.topic(), search.cluster())
                    .forEach(it -> addresses.put(it.brokerName(), Topics.addressOf(it)));
        }
        return addresses;
    }

    /** @param ask gets the name and the address of a broker */
    private KeyMatches query(
            KeySearch search,
            String words,
            BiFunction<String, String, KeyMatches> ask,
            Predicate<MessageExt> isMeant) {
        List<LocatedMessage> found = new ArrayList<>();
        List<MqException> failures = new ArrayList<>();
        SortedMap<String, String> unanswered = new TreeMap<>();
        List<String> noes = new ArrayList<>();
        for (Map.Entry<String, String> broker : brokersOf(search).entrySet()) {
            try {
                KeyMatches part = ask.apply(broker.getKey(), broker.getValue());
                unanswered.putAll(part.unanswered());
                // Apache's index only compares hashes of keys.
                part.messages().stream()
                        .filter(it -> isMeant.test(it.message()))
                        .forEach(found::add);
            } catch (NotFoundException e) {
                noes.add(e.getMessage());
            } catch (MqException e) {
                failures.add(e);
                unanswered.put(broker.getKey(), e.getMessage());
            }
        }
        if (found.isEmpty() && !failures.isEmpty()) {
            throw failures.get(0);
        }
        if (found.isEmpty()) {
            throw new NotFoundException(
                    "no message with the "
                            + words
                            + " was found"
                            + in(search.topic())
                            + (noes.isEmpty() ? "" : ": " + String.join("; ", noes))
                            + "; check the spelling, the time range, and whether the messages have expired"
                            + " ('mqadmin topicStatus')");
        }
        found.sort(OLDEST_FIRST);
        int surplus = Math.max(0, found.size() - search.maxMessages());
        return new KeyMatches(found.subList(surplus, found.size()), unanswered);
    }

    private KeyMatches messagesOn(
            String brokerName, String address, QueryMessageRequestHeader header, String words) {
        return messagesOn(
                brokerName,
                address,
                RequestCode.QUERY_MESSAGE,
                header.topic(),
                header.asStored(),
                words);
    }

    /** A tool chooses these topics itself, so the audit log must not blame its user for a refusal. */
    private KeyMatches relatedOn(
            BrokerNode broker, QueryMessageRequestHeader header, String words) {
        CommandHeader sent =
                out -> {
                    header.asStored().write(out);
                    OnlyVisible.HEADER.write(out);
                };
        return messagesOn(
                broker.brokerName(),
                broker.address(),
                RequestCode.QUERY_MESSAGE,
                header.topic(),
                sent,
                words);
    }

    private static String in(String topic) {
        return topic.isEmpty() ? "" : " in topic '" + topic + "'";
    }

    private KeyMatches messagesOn(
            String brokerName,
            String address,
            int code,
            String topic,
            CommandHeader sent,
            String words) {
        String what = "the search for the " + words + in(topic);
        try {

            var answer = calls.ask(what, address, code, sent);
            return new KeyMatches(
                    RecordDecoder.decodeAll(answer.body()).stream()
                            .map(it -> new LocatedMessage(brokerName, it))
                            .toList(),
                    new TreeMap<>(
                            answer.remark().isEmpty()
                                    ? Map.of()
                                    : Map.of(brokerName, answer.remark())));
        } catch (BrokerRefusedException e) {
            if (e.code() == ResponseCode.QUERY_NOT_FOUND) {
                throw new NotFoundException(
                        "broker '" + brokerName + "' says '" + e.remark() + "'");
            }
            throw e;
        }
    }

    /**
     * Delivers a message again to a connected member of a group, without changing offsets.
     *
     * @return the result of the member's listener
     * @throws BrokerRefusedException if the client isn't connected or takes too long
     */
    public ConsumeMessageDirectlyResult consumeDirectly(
            LocatedMessage located, String group, String clientId) {
        MessageExt message = located.message();
        MessageId id = MessageId.parse(message.offsetMsgId());
        return calls.ask(
                        "the delivery of message '"
                                + id
                                + "' to client '"
                                + clientId
                                + "' of group '"
                                + group
                                + "'",
                        brokerOf(id, brokers -> Optional.of(located)),
                        RequestCode.CONSUME_MESSAGE_DIRECTLY,
                        new ConsumeMessageDirectlyRequestHeader(
                                group,
                                clientId,
                                id.text(),
                                located.brokerName(),
                                message.topic(),
                                0,
                                0))
                .as(ConsumeMessageDirectlyResult.class);
    }

    private static String addressOf(MessageId id) {
        return id.address().getHostAddress() + ":" + id.port();
    }

    /** The status of the message in each group with an offset in its topic, by group name. */
    public List<MessageTrack> tracks(LocatedMessage located) {
        List<MessageTrack> tracks = new ArrayList<>();
        List<String> aside = groupsThatSetAside(located);
        for (String group : topics.groups(located.message().topic())) {
            try {
                Outcome outcome =
                        aside.contains(group) ? Outcome.NOT_CONSUME_YET : outcome(located, group);
                tracks.add(new MessageTrack(group, outcome, ""));
            } catch (MqException e) {
                tracks.add(new MessageTrack(group, Outcome.UNKNOWN, e.getMessage()));
            }
        }
        return List.copyOf(tracks);
    }

    private List<String> groupsThatSetAside(LocatedMessage located) {
        try {
            String master = cluster.master(located.brokerName()).address();
            return states(master, located.message().physicalOffset()).stream()
                    .filter(it -> it.kind() == MessageState.Kind.SET_ASIDE)
                    .map(MessageState::group)
                    .toList();
        } catch (MqException e) {
            return List.of(); // a slave can still tell the offsets
        }
    }

    private Outcome outcome(LocatedMessage located, String group) {
        Optional<ConsumerConnection> members = groups.members(group);
        if (members.isEmpty()) {
            return Outcome.NOT_ONLINE;
        }
        if (members.get().messageModel() == MessageModel.BROADCASTING) {
            return Outcome.CONSUME_BROADCASTING;
        }
        if (members.get().consumeType() == ConsumeType.CONSUME_ACTIVELY) {
            return Outcome.PULL;
        }
        MessageExt message = located.message();
        // The statistics of a group that pops pass over messages that are put off.
        if (backlog.ofGroup(group, message.topic()).topics().stream()
                .filter(it -> it.brokerName().equals(located.brokerName()))
                .flatMap(it -> it.queues().stream())
                .filter(it -> it.queueId() == message.queueId())
                .noneMatch(it -> it.progress().consumerOffset() > message.queueOffset())) {
            return Outcome.NOT_CONSUME_YET;
        }
        SubscriptionData subscription = members.get().subscriptionTable().get(message.topic());
        return isLeftOut(subscription, message) ? Outcome.CONSUMED_BUT_FILTERED : Outcome.CONSUMED;
    }

    private static boolean isLeftOut(SubscriptionData subscription, MessageExt message) {
        return subscription != null
                && subscription.isTagType()
                && !subscription.tagsSet().isEmpty()
                && !subscription.tagsSet().contains(message.tags().orElse(""));
    }
}
