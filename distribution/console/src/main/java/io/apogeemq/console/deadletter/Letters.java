package io.apogeemq.console.deadletter;

import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.console.frame.Call;
import io.apogeemq.console.message.Found;
import io.apogeemq.console.message.MessageFinder;
import io.apogeemq.console.message.MessageRow;
import io.apogeemq.console.message.Search;
import io.apogeemq.console.roster.Lineup;
import io.apogeemq.console.roster.Roster;
import io.apogeemq.http.HttpError;
import io.apogeemq.remoting.protocol.redrive.DeadLetterFilter;
import io.apogeemq.remoting.protocol.redrive.LetterState;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** Searches the dead letters of a group. Threads: safe for any thread. */
final class Letters {
    private static final int MAX_IDS = 200;

    /**
     * What an action is about.
     *
     * @param brokers the masters that have the letters
     * @param named the letters, if they were selected by id
     */
    record Chosen(Lineup brokers, DeadLetterFilter filter, List<MessageRow> named) {}

    private final AdminClient admin;
    private final Roster roster;
    private final MessageFinder finder;

    Letters(AdminClient admin, Roster roster, MessageFinder finder) {
        this.admin = admin;
        this.roster = roster;
        this.finder = finder;
    }

    /** The masters of a group's dead letters, counted anew for a change. */
    Lineup masters(String group, boolean isPartAccepted) {
        roster.recount(isPartAccepted);
        return brokers(group).masters();
    }

    Lineup brokers(String group) {
        return roster.of(admin.deadLetters().topic(group));
    }

    /** @throws HttpError if the request selects nothing, too much, or a letter that does not exist */
    Chosen choose(
            Call call, Selection selection, List<String> ids, boolean isOfAll, boolean isPartial) {
        // A search for a blank id would find the newest dead letter.
        if (ids.stream().anyMatch(String::isBlank)
                || (ids.isEmpty() && selection.isAll() && !isOfAll)) {
            throw new HttpError(400, call.ui().t("dlq.nothingSelected"));
        }
        if (ids.size() > MAX_IDS) {
            throw new HttpError(400, call.ui().t("dlq.tooManyIds", MAX_IDS));
        }
        selection.requirePlausibleTimes(call);
        selection.filter(call, Set.of()); // its mistakes come before those of the cluster
        Lineup brokers = masters(selection.group(), isPartial);
        List<MessageRow> named =
                ids.stream().map(id -> latest(call, selection, id.strip())).toList();
        return new Chosen(
                named.isEmpty()
                        ? brokers
                        : brokers.named(
                                named.stream()
                                        .map(MessageRow::brokerName)
                                        .collect(Collectors.toSet())),
                selection.filter(
                        call,
                        named.stream().map(MessageRow::offsetMsgId).collect(Collectors.toSet())),
                named);
    }

    /** Reads the states, and fails if a letter that was selected by id is no longer open. */
    States requireOpen(Call call, Chosen chosen, String group) {
        States states = States.read(admin, chosen.brokers(), group);
        for (MessageRow letter : chosen.named()) {
            LetterState state = states.of(letter).orElse(LetterState.OPEN);
            if (state != LetterState.OPEN) {
                throw new HttpError(
                        409,
                        call.ui()
                                .t(
                                        "dlq.notOpen",
                                        letter.msgId(),
                                        call.ui().t("dlq.state." + state)));
            }
        }
        return states;
    }

    /** @param id empty: any */
    Found search(Search search, String id, String key) {
        if (id.isEmpty()) {
            return key.isEmpty() ? finder.scan(search) : finder.byKey(search, key);
        }
        Found indexed = finder.byId(search, id);
        // The original may have expired, and a broker may have no index.
        return indexed.scanned() > 0
                ? indexed
                : finder.scan(search.and(it -> hasId(it.message(), id)));
    }

    /**
     * The latest dead letter with an id. A message that failed again after a redrive has several,
     * and should be sent once.
     *
     * @throws HttpError if there is none
     */
    private MessageRow latest(Call call, Selection selection, String id) {
        Found found = search(Search.of(call, selection.topic(), it -> true, "", "", "", 1), id, "");
        if (!found.messages().isEmpty()) {
            return found.messages().get(0);
        }
        throw found.problems().isEmpty()
                ? new HttpError(404, call.ui().t("dlq.noSuchLetter", selection.group(), id))
                : new HttpError(503, found.problems().get(0));
    }

    private static boolean hasId(MessageExt letter, String id) {
        return letter.msgId().equals(id)
                || letter.properties()
                        .getOr(PropertyKeys.ORIGIN_MESSAGE_ID, "")
                        .equalsIgnoreCase(id);
    }
}
