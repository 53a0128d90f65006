package io.apogeemq.console.message;

import io.apogeemq.admin.output.message.MessageTrace;
import io.apogeemq.common.group.GroupName;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.common.message.TransactionType;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.console.api.Doc;
import io.apogeemq.remoting.protocol.redrive.DeadLetterFilter;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** One stored message, and what has become of it. */
public record MessageView(
        MessageRow message,
        @Doc("Absent where the console shows no content") Optional<Content> content,
        Storage storage,
        List<GroupState> groups,
        @Doc("Groups that are left out; ask for one by name") int moreGroups,
        @Doc("False if a broker did not tell its groups") boolean groupsKnown,
        @Doc("Empty unless its clients trace") List<MessageTrace.Step> trace,
        List<String> problems) {

    /** What the producer put into the message. */
    public record Content(
            BodyView.Shown body,
            @Doc("After decompression") int bodyBytes,
            @Doc("Why the body is still compressed; usually empty") String problem,
            Map<String, String> properties) {

        static Content of(MessageExt message, BodyView.Format format) {
            BodyView body = BodyView.of(message);
            return new Content(
                    body.show(format),
                    body.bytes().length,
                    body.problem(),
                    new TreeMap<>(message.properties().asMap()));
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

    /** The topic that it was sent to, if it lies in another one; otherwise empty. */
    public String originTopic() {
        return TopicName.isSystem(message.topic())
                ? message.properties().getOr(PropertyKeys.REAL_TOPIC, "")
                : GroupName.ofRetryOrDeadLetterTopic(message.topic())
                        .map(group -> DeadLetterFilter.originTopic(message.properties()))
                        .orElse("");
    }

    /** The offset id of the message that this is a retry or a dead letter of; otherwise empty. */
    public String originId() {
        return message.properties().getOr(PropertyKeys.ORIGIN_MESSAGE_ID, "");
    }
}
