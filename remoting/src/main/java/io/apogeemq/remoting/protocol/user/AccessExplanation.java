package io.apogeemq.remoting.protocol.user;

import io.apogeemq.remoting.json.JsonBody;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.json.JsonOut;
import io.apogeemq.remoting.json.WireJson;
import java.util.List;

/**
 * Body of the reply to EXPLAIN_ACCESS (30110): what the rules of one broker say about a request.
 *
 * @param resource the one that decides: for a retry topic, its group
 * @param reason a clause, like {@code no rule of the user matches}
 * @param rule the deciding one; empty if no rule decides
 * @param overruled the other rules that match, by rank
 * @param notes what else the operator should know, such as that the broker does not enforce its rules
 */
public record AccessExplanation(
        boolean isAllowed,
        String resource,
        String sourceIp,
        String reason,
        String rule,
        List<String> overruled,
        List<String> notes)
        implements JsonBody {

    public AccessExplanation {
        overruled = List.copyOf(overruled);
        notes = List.copyOf(notes);
    }

    public static AccessExplanation fromJson(byte[] body) {
        JsonObject in = WireJson.object(body);
        return new AccessExplanation(
                in.booleanOr("allowed", false),
                in.requireString("resource"),
                in.requireString("sourceIp"),
                in.requireString("reason"),
                in.stringOr("rule", ""),
                in.arrayOrEmpty("overruled").toStrings(),
                in.arrayOrEmpty("notes").toStrings());
    }

    @Override
    public void write(JsonOut out) {
        out.beginObject()
                .member("allowed", isAllowed)
                .strings("notes", notes)
                .strings("overruled", overruled)
                .member("reason", reason)
                .member("resource", resource)
                .memberUnlessEmpty("rule", rule)
                .member("sourceIp", sourceIp)
                .endObject();
    }
}
