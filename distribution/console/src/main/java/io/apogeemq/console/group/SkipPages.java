package io.apogeemq.console.group;

import io.apogeemq.admin.cluster.Asked;
import io.apogeemq.admin.operations.group.MessageSkip;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.console.api.Doc;
import io.apogeemq.console.api.Range;
import io.apogeemq.console.api.Required;
import io.apogeemq.console.frame.Site;
import java.util.Optional;
import java.util.OptionalLong;

/** Shows the message that blocks a queue of a group, and skips it. */
public final class SkipPages {
    /** A queue of a group. */
    public record Place(
            String group,
            @Required String topic,
            @Required String brokerName,
            @Required @Range(min = 0, max = Integer.MAX_VALUE) int queueId) {}

    /** A message to skip. */
    public record Order(
            Place place,
            @Required @Range(min = 0) @Doc("Nothing is skipped unless the group still stands here")
                    long offset) {}

    /** What names a stored message. */
    public record Label(String msgId, String offsetMsgId, long storeTimestamp, String tag) {}

    /** The oldest message that a group has not finished in a queue. */
    public record Blocker(
            @Doc("Absent if the group has finished all") OptionalLong offset,
            @Doc("Absent if the user may not read the topic") Optional<Label> message) {}

    /** A skipped message. It stays in its topic until it expires, and is no dead letter. */
    public record Skipped(long offset, Optional<Label> message) {}

    private final AdminClient admin;

    public SkipPages(Site site, AdminClient admin) {
        this.admin = admin;
        site.view(
                        "/groups/{group}/skip",
                        Place.class,
                        Blocker.class,
                        (call, place) -> blocker(place))
                .readingMessages()
                .page("group/skip.jte")
                .api("Show the message at which a group stands in a queue");
        site.action(
                        "/groups/{group}/skip",
                        Order.class,
                        Skipped.class,
                        (call, order) -> skip(order))
                .readingMessages()
                .page("group/skipped.jte")
                .api("Move a group past the message at which it stands, and past no other");
    }

    private Blocker blocker(Place place) {
        MessageSkip skip = in(place);
        OptionalLong offset = skip.blocker();
        return new Blocker(
                offset,
                offset.isEmpty() ? Optional.empty() : label(skip.queue(), offset.getAsLong()));
    }

    private Skipped skip(Order order) {
        MessageSkip skip = in(order.place());
        skip.skip(order.offset());
        return new Skipped(order.offset(), label(skip.queue(), order.offset()));
    }

    private MessageSkip in(Place place) {
        return new MessageSkip(
                admin,
                admin.cluster().master(place.brokerName()).address(),
                place.group(),
                new MessageQueue(place.topic(), place.brokerName(), place.queueId()));
    }

    private Optional<Label> label(MessageQueue queue, long offset) {
        return Asked.of(
                        queue.brokerName(),
                        () -> admin.reader(queue.topic()).pull(queue, offset, 1))
                .answer()
                .flatMap(pulled -> pulled.messages().stream().findFirst())
                .filter(it -> it.queueOffset() == offset)
                .map(
                        it ->
                                new Label(
                                        it.msgId(),
                                        it.offsetMsgId(),
                                        it.storeTimestamp(),
                                        it.tags().orElse("")));
    }
}
