package io.apogeemq.console.message;

import io.apogeemq.admin.output.message.MessageTrace;
import io.apogeemq.admin.output.message.Timeline;
import io.apogeemq.common.group.GroupName;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.common.message.TransactionType;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.console.api.Doc;
import io.apogeemq.remoting.protocol.query.MessageState;
import io.apogeemq.remoting.protocol.redrive.DeadLetterFilter;
import io.apogeemq.remoting.protocol.redrive.LetterState;
import java.net.InetSocketAddress;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** One stored message, and what has become of it. */
public record MessageView(
        MessageRow message,
        @Doc("Absent where the console shows no content") Optional<Content> content,
        Storage storage,
        List<GroupState> groups,
        @Doc("Groups that are left out; ask for one by name") int moreGroups,
        @Doc("False if a broker did not tell its groups") boolean groupsKnown,
        @Doc(MessagePages.HISTORY) List<Timeline.Row> history,
        @Doc("Empty unless its clients trace") List<MessageTrace.Step> trace,
        @Doc("Of a dead letter, if its broker keeps states") Optional<LetterState> letterState,
        List<String> problems) {

    /** What the producer put into the message. */
    public record Content(
            BodyView.Shown body,
            @Doc("After decompression") int bodyBytes,
            @Doc("Why the body is still compressed; usually empty") String problem,
            Map<String, String> properties) {

        private static final Pattern TIME =
                Pattern.compile(
                        "(TIMER_(OUT|DELIVER|ENQUEUE|DEQUEUE)_MS|1ST_POP_TIME|__STARTDELIVERTIME)=\\d{13}");

        /** Whether a property holds milliseconds since 1970. */
        public static boolean isTime(Map.Entry<String, String> property) {
            return TIME.matcher(property.getKey() + '=' + property.getValue()).matches();
        }

        static Content of(MessageExt message, BodyView.Format format) {
            BodyView body = BodyView.of(message);
            return new Content(
                    body.show(format),
                    body.bytes().length,
                    body.problem(),
                    ownFirst(message.properties().asMap()));
        }

        /** Clients and brokers name theirs in capitals, also those that they don't reserve. */
        private static Map<String, String> ownFirst(Map<String, String> properties) {
            var sorted =
                    new TreeMap<String, String>(
                            Comparator.comparing(PropertyKeys::isReserved)
                                    .thenComparing(it -> it.equals(it.toUpperCase(Locale.ROOT)))
                                    .thenComparing(Comparator.naturalOrder()));
            sorted.putAll(properties);
            return sorted;
        }
    }

    /** What the broker recorded. */
    public record Storage(
            long commitLogOffset,
            int storeSize,
            String storeHost,
            long bornTimestamp,
            String bornHost,
            int sysFlag,
            boolean compressed,
            TransactionType transaction,
            @Doc("Whether the body matches its checksum") boolean intact) {

        static Storage of(MessageExt message) {
            return new Storage(
                    message.physicalOffset(),
                    message.storedBytes(),
                    text(message.storeHost()),
                    message.bornTimestamp(),
                    text(message.bornHost()),
                    message.sysFlag(),
                    message.isCompressed(),
                    message.transactionType(),
                    message.hasIntactBody());
        }

        private static String text(InetSocketAddress host) {
            return host.getAddress().getHostAddress() + ":" + host.getPort();
        }
    }

    /** The group that gave it up, if this is a dead letter. */
    public Optional<String> deadIn() {
        return GroupName.ofRetryOrDeadLetterTopic(message.topic())
                .filter(group -> TopicName.isDeadLetter(message.topic()));
    }

    /** A dead letter counts as open if its broker tells no state. */
    public boolean isOpenLetter() {
        return deadIn().isPresent() && letterState.orElse(LetterState.OPEN) == LetterState.OPEN;
    }

    /** The topic that it was sent to, if this is a retry or a dead letter; otherwise empty. */
    public String originTopic() {
        return GroupName.ofRetryOrDeadLetterTopic(message.addressedTopic())
                .map(group -> DeadLetterFilter.originTopic(message.properties()))
                .orElse("");
    }

    /** By name; all, unless one is named. */
    public List<GroupOutcome> outcomes(String only) {
        return Stream.of(
                        groups.stream().map(GroupState::group),
                        message.states().stream().map(MessageState::group),
                        history.stream().map(Timeline.Row::group))
                .flatMap(names -> names)
                .filter(it -> only.isEmpty() ? !it.isEmpty() : it.equals(only))
                .distinct()
                .sorted()
                .map(this::outcomeIn)
                .toList();
    }

    /** Without a group: what concerns the message itself. */
    public GroupOutcome outcomeIn(String group) {
        return new GroupOutcome(
                group,
                message.states().stream().filter(it -> it.group().equals(group)).findAny(),
                groups.stream().filter(it -> it.group().equals(group)).findAny(),
                history.stream().filter(it -> it.group().equals(group)).toList());
    }

    /** The offset id of the message that this is a retry or a dead letter of; otherwise empty. */
    public String originId() {
        return message.properties().getOr(PropertyKeys.ORIGIN_MESSAGE_ID, "");
    }
}
