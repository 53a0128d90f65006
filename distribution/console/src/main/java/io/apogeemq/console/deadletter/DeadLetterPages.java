package io.apogeemq.console.deadletter;

import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.error.BrokerRefusedException;
import io.apogeemq.common.error.MqException;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.console.api.Default;
import io.apogeemq.console.api.Doc;
import io.apogeemq.console.api.PageOnly;
import io.apogeemq.console.api.Range;
import io.apogeemq.console.frame.Cached;
import io.apogeemq.console.frame.Call;
import io.apogeemq.console.frame.Site;
import io.apogeemq.console.group.GroupDirectory;
import io.apogeemq.console.message.Found;
import io.apogeemq.console.message.MessageFinder;
import io.apogeemq.console.message.MessageRow;
import io.apogeemq.console.message.Search;
import io.apogeemq.console.roster.Roster;
import io.apogeemq.http.HttpError;
import io.apogeemq.remoting.protocol.lag.GroupSummary;
import io.apogeemq.remoting.protocol.redrive.DeadLetterFilter;
import io.apogeemq.remoting.protocol.redrive.LetterState;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Stream;

/** The dead letters of one group. */
public final class DeadLetterPages {
    /** A page of a search. */
    public record Query(
            Selection selection,
            @Doc("Any id of a message") String id,
            Optional<LetterState> state,
            @Doc("'next' of the previous page") String before,
            @Default("50") @Range(min = 1, max = 200) int limit) {
        public boolean isFiltered() {
            return !selection.isAll() || !id.isBlank() || state.isPresent();
        }
    }

    /** A dead letter. It stays in any state, until it expires. */
    public record Letter(
            MessageRow message,
            String originTopic,
            @Doc("Start of the latest known redrive that sent it") OptionalLong redrivenMillis,
            @Doc("Absent if its broker keeps no states") Optional<LetterState> state,
            @Doc("Why our consumer or a gateway has given it up") Optional<String> reason) {
        public boolean isOpen() {
            return state.orElse(LetterState.OPEN) == LetterState.OPEN;
        }
    }

    /**
     * All dead letters of the group.
     *
     * @param hasStates whether any broker keeps states
     * @param lacksStates whether any broker does not
     */
    public record Total(long stored, long open, boolean hasStates, boolean lacksStates) {}

    /**
     * Dead letters, the latest first.
     *
     * @param filter with relative times fixed, so that a redrive takes what was shown
     * @param redrives empty if the brokers can't redrive
     */
    public record Listing(
            List<Letter> deadLetters,
            @Doc("Dead letters that were looked at") long scanned,
            @Doc("Pass it as 'before' to go on; absent at the end") Optional<String> next,
            List<String> problems,
            @PageOnly Total total,
            @PageOnly DeadLetterFilter filter,
            @PageOnly Optional<RedrivePages.Redrives> redrives) {}

    /** How many dead letters of the group are open now. */
    public record Open(long count, List<String> problems) {}

    private final AdminClient admin;
    private final Letters letters;
    private final RedrivePages redrivePages;
    private final Cached<GroupDirectory> directory;

    public DeadLetterPages(
            Site site,
            AdminClient admin,
            Roster roster,
            MessageFinder finder,
            Cached<GroupDirectory> directory) {
        this.admin = admin;
        this.letters = new Letters(admin, roster, finder);
        this.directory = directory;
        this.redrivePages = new RedrivePages(site, admin, letters);
        new DismissPages(site, admin, letters);
        new Exports(site, admin, roster);
        site.view("/dlq/{group}/open", Selection.class, Open.class, this::open)
                .page("deadletter/open.jte");
        site.view("/dlq/{group}", Query.class, Listing.class, this::list)
                .readingMessages()
                .page("deadletter/letters.jte")
                .api("Search the dead letters of a group, the latest first");
    }

    private Open open(Call call, Selection selection) {
        String group = selection.group();
        States states = States.read(admin, letters.brokers(group), group);
        Total total = total(directory.current().find(group), states);
        return new Open(total.open(), states.problems());
    }

    private Listing list(Call call, Query query) {
        Selection selection = query.selection();
        DeadLetterFilter filter = selection.filter(call, Set.of());
        GroupDirectory groups = GroupDirectory.having(directory, selection.group());
        if (admin.topics().findRoute(selection.topic()).isEmpty()) {
            groups.require(selection.group());
            var none = new RedrivePages.Redrives(List.of(), List.of());
            return new Listing(
                    List.of(),
                    0,
                    Optional.empty(),
                    groups.problems(),
                    new Total(0, 0, false, false),
                    filter,
                    Optional.of(none));
        }
        Search search =
                Search.of(
                        call,
                        selection.topic(),
                        it ->
                                filter.matches(
                                        it.properties(), it.offsetMsgId(), it.storeTimestamp()),
                        selection.from(),
                        "", // a letter that was carried forward lies behind younger ones
                        query.before(),
                        query.limit());
        States states = States.read(admin, letters.brokers(selection.group()), selection.group());
        Found found =
                letters.search(
                        query.state().map(states::having).map(search::and).orElse(search),
                        query.id().strip(),
                        filter.key());
        Optional<RedrivePages.Redrives> redrives = redrives(selection.group());
        List<Redrive> known = redrives.map(RedrivePages.Redrives::redrives).orElse(List.of());
        return new Listing(
                found.messages().stream().map(row -> letter(row, states.of(row), known)).toList(),
                found.scanned(),
                found.next(),
                Stream.of(
                                found.problems(),
                                redrives.map(RedrivePages.Redrives::problems)
                                        .filter(it -> !it.isEmpty())
                                        .orElse(states.problems()))
                        .flatMap(List::stream)
                        .distinct()
                        .toList(),
                total(groups.find(selection.group()), states),
                filter,
                redrives);
    }

    /** The summary is cached, so it would miss a dismissal that was just made. */
    private static Total total(Optional<GroupSummary> summary, States states) {
        var listed = summary.map(GroupSummary::deadLetters).orElse(GroupSummary.Letters.NONE);
        long open = states.countOpen().orElse(listed.open());
        return new Total(
                Math.max(open, listed.count()),
                open,
                states.areKept(),
                !states.brokersWithout().isEmpty());
    }

    private Optional<RedrivePages.Redrives> redrives(String group) {
        try {
            return Optional.of(redrivePages.of(group));
        } catch (MqException | HttpError e) {
            return e instanceof BrokerRefusedException refused && refused.isUnsupported()
                    ? Optional.empty()
                    : Optional.of(new RedrivePages.Redrives(List.of(), List.of(e.getMessage())));
        }
    }

    private static Letter letter(
            MessageRow row, Optional<LetterState> state, List<Redrive> redrives) {
        return new Letter(
                row,
                DeadLetterFilter.originTopic(row.properties()),
                redrives.stream()
                        .filter(
                                it ->
                                        it.hasSent(row)
                                                && state.orElse(LetterState.REDRIVEN)
                                                        == LetterState.REDRIVEN)
                        .mapToLong(Redrive::beganMillis)
                        .max(),
                state,
                // It may quote the message, so it shows only where the body does.
                row.preview()
                        .map(any -> row.properties().getOr(PropertyKeys.DLQ_REASON, ""))
                        .filter(it -> !it.isEmpty()));
    }
}
