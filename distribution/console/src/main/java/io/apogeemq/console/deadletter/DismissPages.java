package io.apogeemq.console.deadletter;

import io.apogeemq.admin.operations.Change;
import io.apogeemq.admin.operations.IfMissing;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.console.api.Doc;
import io.apogeemq.console.change.Changes;
import io.apogeemq.console.frame.Call;
import io.apogeemq.console.frame.Link;
import io.apogeemq.console.frame.Site;
import java.util.List;

/** Closes open dead letters of a group without sending them. */
public final class DismissPages {
    /** Which dead letters. */
    public record Order(
            Selection selection,
            @Doc("Any id of a message, at most 200; its latest dead letter is dismissed")
                    List<String> id,
            @Doc("Needed to dismiss all open dead letters of the group") boolean all,
            @Doc("Go on although a broker is missing") boolean partial) {}

    /** The result. */
    public record Dismissed(
            @Doc("Dead letters that were open before") long dismissed,
            @Doc("Why brokers are missing") List<String> problems) {}

    private final AdminClient admin;
    private final Letters letters;

    DismissPages(Site site, AdminClient admin, Letters letters) {
        this.admin = admin;
        this.letters = letters;
        site.action("/dlq/{group}/dismiss", Order.class, Dismissed.class, this::dismiss)
                .readingMessages()
                .form(
                        (in, out) ->
                                Link.to("dlq", in.selection().group())
                                        .done(
                                                out.problems().isEmpty()
                                                        ? "dlq.dismissed"
                                                        : "dlq.dismissedPartly"))
                .api("Close open dead letters without sending them again");
    }

    private Dismissed dismiss(Call call, Order order) {
        String group = order.selection().group();
        var chosen =
                letters.choose(call, order.selection(), order.id(), order.all(), order.partial());
        Change brokers = chosen.brokers().change(IfMissing.REFUSE.unless(order.partial()));
        letters.requireOpen(call, chosen, group);
        var counts = brokers.ask(it -> admin.deadLetters().dismiss(it, group, chosen.filter()));
        long dismissed = counts.values().stream().mapToLong(Long::longValue).sum();
        return new Dismissed(dismissed, Changes.requireAll(call, brokers).problems());
    }
}
