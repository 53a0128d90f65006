package io.apogeemq.remoting.protocol.user;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.json.BoundBody;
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
        @Wire.Name("allowed") boolean isAllowed,
        String resource,
        String sourceIp,
        String reason,
        @Wire.Sparse String rule,
        List<String> overruled,
        List<String> notes)
        implements BoundBody {

    public AccessExplanation {
        overruled = List.copyOf(overruled);
        notes = List.copyOf(notes);
    }
}
