package io.apogeemq.admin.diagnosis.finding;

import io.apogeemq.admin.cluster.Unknown;
import io.apogeemq.remoting.json.JsonBody;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Checks that could not be made on some servers, for one reason. Immutable.
 *
 * @param kinds what may be wrong without having been found
 * @param servers addresses, or the ids of clients
 */
public record Unchecked(List<Kind> kinds, Unknown reason, List<String> servers) {
    public Unchecked {
        kinds = List.copyOf(kinds);
        servers = List.copyOf(servers);
    }

    /** What was not checked and why, in one sentence. */
    public String text(Locale language) {
        Sentences sentences = Sentences.in(language);
        List<String> titles = kinds.stream().map(kind -> kind.title(language)).toList();
        return sentences.text(
                "unchecked." + reason.id(),
                Map.of(
                        "checks",
                                new Fact.Text(String.join(sentences.text("list.clauses"), titles)),
                        "servers", new Fact.Names(servers)));
    }

    public JsonBody json(Locale language) {
        return out ->
                out.beginObject()
                        .strings("kinds", kinds.stream().map(Kind::id).toList())
                        .member("reason", reason.id())
                        .strings("servers", servers)
                        .member("text", text(language))
                        .endObject();
    }
}
