package io.apogeemq.remoting.protocol.lag;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.json.BoundBody;
import java.util.List;

/**
 * Body of the reply to LIST_GROUP_SUMMARIES (30095): a page of groups, by name. The request has the
 * {@code afterGroup} of {@link GetLagRequestHeader}. Immutable.
 *
 * @param isComplete false if more groups follow
 */
@Wire.InOrder
public record GroupSummaries(
        List<GroupSummary> groups,
        @Wire.Name("complete") @Wire.Default(flag = true) boolean isComplete)
        implements BoundBody {
    public GroupSummaries {
        groups = List.copyOf(groups);
    }
}
