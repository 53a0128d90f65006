package io.apogeemq.remoting.protocol.growth;

import io.apogeemq.remoting.json.BoundBody;
import io.apogeemq.remoting.json.JsonOut;
import java.util.List;

/** Body of the reply to GET_GROWTH_PLANS (30070): the plans of a broker, by topic. */
public record GrowthPlanList(List<GrowthPlan> plans) implements BoundBody {

    public GrowthPlanList {
        plans = List.copyOf(plans);
    }

    /** Writes the members without braces, for the broker's file. */
    public void writeMembers(JsonOut out) {
        out.objects("plans", plans);
    }
}
