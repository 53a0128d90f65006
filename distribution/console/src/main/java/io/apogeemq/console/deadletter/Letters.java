package io.apogeemq.console.deadletter;

import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.console.frame.Call;
import io.apogeemq.console.message.Found;
import io.apogeemq.console.message.MessageFinder;
import io.apogeemq.console.message.MessageRow;
import io.apogeemq.console.message.Search;
import io.apogeemq.http.HttpError;

/** Searches the dead letters of a group. Threads: safe for any thread. */
final class Letters {
    private final MessageFinder finder;

    Letters(MessageFinder finder) {
        this.finder = finder;
    }

    /** @param id empty: any */
    Found search(Search search, String id, String key) {
        if (id.isEmpty()) {
            return key.isEmpty() ? finder.scan(search) : finder.byKey(search, key);
        }
        Found indexed = finder.byId(search, id);
        // The original may have expired, and a broker may have no index.
        return indexed.scanned() > 0 ? indexed : finder.scan(search.and(it -> hasId(it, id)));
    }

    /**
     * The latest dead letter with an id. A message that failed again after a redrive has several,
     * and should be sent once.
     *
     * @throws HttpError if there is none
     */
    MessageRow latest(Call call, Selection selection, String id) {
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
