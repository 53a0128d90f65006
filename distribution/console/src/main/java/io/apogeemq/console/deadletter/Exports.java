package io.apogeemq.console.deadletter;

import io.apogeemq.admin.output.TimeText;
import io.apogeemq.admin.output.message.ReadMessage;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.LocatedMessage;
import io.apogeemq.common.message.CarriedFrom;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.console.api.Doc;
import io.apogeemq.console.frame.Call;
import io.apogeemq.console.frame.Csv;
import io.apogeemq.console.frame.Download;
import io.apogeemq.console.frame.Site;
import io.apogeemq.console.message.BodyView;
import io.apogeemq.console.roster.Roster;
import io.apogeemq.http.Response;
import io.apogeemq.remoting.protocol.redrive.DeadLetterFilter;
import io.apogeemq.remoting.protocol.redrive.LetterState;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.Base64;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Dead letters as files, each broker's oldest first. They are written while they are read, so their
 * number does not matter; those that arrive meanwhile are left out.
 */
final class Exports {
    private static final String JSON_LINES = "application/x-ndjson";

    /** The dead letters to export. */
    record Query(
            Selection selection,
            Optional<LetterState> state,
            @Doc("Go on although a broker has left") boolean partial) {}

    private final AdminClient admin;
    private final Roster roster;

    Exports(Site site, AdminClient admin, Roster roster) {
        this.admin = admin;
        this.roster = roster;
        site.stream(
                "/dlq/{group}/export.jsonl",
                Query.class,
                JSON_LINES,
                "Export dead letters, a line for each, with the members that mqadmin prints",
                this::jsonLines);
        site.stream(
                "/dlq/{group}/export.csv",
                Query.class,
                "text/csv",
                "Export dead letters for a spreadsheet",
                this::csv);
    }

    private Response jsonLines(Call call, Query query) {
        Selection selection = query.selection();
        Consumer<Consumer<LocatedMessage>> letters = letters(call, query);
        return Download.of(
                "dead-letters-" + selection.group() + ".jsonl",
                JSON_LINES,
                out -> letters.accept(it -> line(out, it)));
    }

    private static void line(OutputStream out, LocatedMessage letter) {
        try {
            out.write(new ReadMessage(letter.brokerName(), letter.message()).toJson());
            out.write('\n');
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Response csv(Call call, Query query) {
        Selection selection = query.selection();
        Consumer<Consumer<LocatedMessage>> letters = letters(call, query);
        return Download.csv(
                "dead-letters-" + selection.group() + ".csv",
                csv -> {
                    csv.row(
                            "msgId",
                            "offsetMsgId",
                            "storeTime",
                            "originTopic",
                            "reconsumeTimes",
                            "brokerName",
                            "tag",
                            "keys",
                            "body",
                            "bodyBase64");
                    letters.accept(it -> row(csv, it));
                });
    }

    private static void row(Csv csv, LocatedMessage letter) {
        MessageExt message = letter.message();
        BodyView body = BodyView.of(message);
        Optional<String> text = body.text();
        csv.row(
                message.msgId(),
                message.offsetMsgId(),
                TimeText.iso(CarriedFrom.deadSince(message)),
                DeadLetterFilter.originTopic(message.properties()),
                message.reconsumeTimes(),
                letter.brokerName(),
                message.tags().orElse(""),
                message.property(PropertyKeys.KEYS).orElse(""),
                text.orElse(""),
                text.isPresent() ? "" : Base64.getEncoder().encodeToString(body.bytes()));
    }

    /** Checks the request. The result passes the letters on, one by one. */
    private Consumer<Consumer<LocatedMessage>> letters(Call call, Query query) {
        call.policy().requireContent();
        roster.all().wholeUnless(query.partial());
        call.reserveExport();
        Selection selection = query.selection();
        DeadLetterFilter filter = selection.filter(call, Set.of());
        Predicate<LocatedMessage> isWanted =
                query.state().isEmpty()
                        ? any -> true
                        : States.read(admin, roster.of(selection.topic()), selection.group())
                                .having(query.state().get());
        return action ->
                admin.deadLetters()
                        .forEach(
                                selection.group(),
                                filter,
                                it -> {
                                    if (isWanted.test(it)) {
                                        action.accept(it);
                                    }
                                });
    }
}
