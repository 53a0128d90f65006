package io.apogeemq.remoting.protocol.growth;

import static java.util.Objects.requireNonNull;

import io.apogeemq.remoting.json.JsonBody;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.json.JsonOut;
import io.apogeemq.remoting.json.WireJson;
import java.util.Optional;

/**
 * Body of RECORD_GROWTH_STEP (30071). The broker records the plan and makes the change together, and
 * only once: a step that it has already is answered with success.
 *
 * @param plan as it is after the step
 * @param isEnd removes the plan instead, unless the broker is at a later step than {@code plan}
 */
public record GrowthStep(GrowthPlan plan, Optional<TopicChange> change, boolean isEnd)
        implements JsonBody {

    public GrowthStep {
        requireNonNull(plan, "plan");
        requireNonNull(change, "change");
    }

    public static GrowthStep fromJson(byte[] body) {
        JsonObject in = WireJson.object(body);
        return new GrowthStep(
                GrowthPlan.read(in.requireObject("plan")),
                in.has("change")
                        ? Optional.of(TopicChange.read(in.requireObject("change")))
                        : Optional.empty(),
                in.booleanOr("end", false));
    }

    @Override
    public void write(JsonOut out) {
        out.beginObject();
        change.ifPresent(it -> out.member("change", it));
        out.member("end", isEnd).member("plan", plan).endObject();
    }
}
