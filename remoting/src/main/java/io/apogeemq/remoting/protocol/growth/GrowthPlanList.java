package io.apogeemq.remoting.protocol.growth;

import io.apogeemq.remoting.json.JsonBody;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.json.JsonOut;
import io.apogeemq.remoting.json.WireJson;
import java.util.List;

/** Body of the reply to GET_GROWTH_PLANS (30070): the plans of a broker, by topic. */
public record GrowthPlanList(List<GrowthPlan> plans) implements JsonBody {

    public GrowthPlanList {
        plans = List.copyOf(plans);
    }

    public static GrowthPlanList fromJson(byte[] body) {
        return read(WireJson.object(body));
    }

    public static GrowthPlanList read(JsonObject in) {
        return new GrowthPlanList(in.arrayOrEmpty("plans").toObjects(GrowthPlan::read));
    }

    /** Writes the members without braces, for the broker's file. */
    public void writeMembers(JsonOut out) {
        out.objects("plans", plans);
    }

    @Override
    public void write(JsonOut out) {
        writeMembers(out.beginObject());
        out.endObject();
    }
}
