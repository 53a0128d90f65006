package io.apogeemq.console.group;

import io.apogeemq.admin.operations.group.GroupReset;
import io.apogeemq.admin.output.TypedTime;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.common.error.MqException;
import io.apogeemq.console.api.Doc;
import io.apogeemq.console.api.Required;
import io.apogeemq.console.frame.Cached;
import io.apogeemq.console.frame.Call;
import io.apogeemq.console.frame.Site;
import io.apogeemq.console.roster.Roster;
import io.apogeemq.http.HttpError;
import io.apogeemq.remoting.protocol.lag.OffsetMove;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** The preview of a reset, and the reset that follows it. */
public final class ResetPages {
    /** Where a group is moved to. */
    public enum Target {
        TIME,
        EARLIEST,
        LATEST
    }

    /** A reset to preview. */
    public record Query(
            String group,
            String topic,
            Target to,
            @Doc("With to=time: -15m, 2026-11-22 08:00, ISO 8601 or milliseconds") String time) {}

    /** A reset to carry out. */
    public record Order(
            String group,
            @Required String topic,
            @Required @Doc("From the preview") String plan,
            @Doc("Go on although a broker of the topic is left out") boolean partial,
            @Doc("Also drop all retries that the group has of this topic") boolean dropRetries) {}

    /** What a reset does in a queue. Counts are absent for a group that broadcasts. */
    public record Move(
            String brokerName,
            int queueId,
            OptionalLong from,
            long offset,
            @Doc("Messages that the group will not get") OptionalLong skipped,
            @Doc("Messages that it gets again") OptionalLong repeated) {}

    /** What a reset does in a topic. */
    public record Moves(
            String topic,
            List<Move> queues,
            long skipped,
            long repeated,
            @Doc("Retries that the group still gets; of all its topics if it pulls")
                    OptionalLong retries,
            @Doc("Post it to move the group to exactly these offsets") String plan,
            @Doc("Why brokers are left out") List<String> problems) {

        static Moves of(
                String topic, List<OffsetMove> moves, OptionalLong retries, List<String> problems) {
            return new Moves(
                    topic,
                    moves.stream()
                            .map(
                                    it ->
                                            new Move(
                                                    it.queue().brokerName(),
                                                    it.queue().queueId(),
                                                    it.from(),
                                                    it.offset(),
                                                    it.skipped(),
                                                    it.repeated()))
                            .toList(),
                    moves.stream().mapToLong(it -> it.skipped().orElse(0)).sum(),
                    moves.stream().mapToLong(it -> it.repeated().orElse(0)).sum(),
                    retries,
                    Reset.plan(moves),
                    problems);
        }
    }

    /** @param problem why there is no preview, shown beside the form */
    public record Form(List<String> topics, Optional<Moves> preview, String problem) {}

    private final AdminClient admin;
    private final Roster roster;
    private final Cached<GroupDirectory> directory;

    public ResetPages(
            Site site, AdminClient admin, Roster roster, Cached<GroupDirectory> directory) {
        this.admin = admin;
        this.roster = roster;
        this.directory = directory;
        site.view("/groups/{group}/reset", Query.class, Form.class, this::form)
                .page("group/reset.jte");
        site.view("/groups/{group}/reset", Query.class, Moves.class, this::preview)
                .api("Preview a reset of a group in a topic");
        site.action("/groups/{group}/reset", Order.class, Moves.class, this::reset)
                .page("group/moved.jte")
                .api("Move a group to the offsets of a preview");
    }

    private Form form(Call call, Query query) {
        List<String> topics =
                GroupDirectory.having(directory, query.group()).require(query.group()).topics();
        if (query.topic().isBlank()) {
            return new Form(topics, Optional.empty(), "");
        }
        try {
            return new Form(topics, Optional.of(preview(call, query)), "");
        } catch (HttpError | MqException e) {
            return new Form(topics, Optional.empty(), e.getMessage());
        }
    }

    private Moves preview(Call call, Query query) {
        String topic = query.topic().strip();
        if (topic.isEmpty()) {
            throw new HttpError(400, "'topic' is required");
        }
        long millis =
                switch (query.to()) {
                    case TIME ->
                            TypedTime.isPresentTime(query.time())
                                    ? GroupReset.TO_THE_END
                                    : call.ui().parsePlausibleTime(query.time());
                    case EARLIEST -> 0;
                    case LATEST -> GroupReset.TO_THE_END;
                };
        return new Reset(admin, roster, query.group(), topic).preview(millis);
    }

    private Moves reset(Call call, Order order) {
        roster.recount(order.partial());
        return new Reset(admin, roster, order.group(), order.topic())
                .apply(order.plan(), order.partial(), order.dropRetries());
    }
}
