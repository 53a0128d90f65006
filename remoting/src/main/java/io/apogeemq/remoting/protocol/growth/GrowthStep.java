package io.apogeemq.remoting.protocol.growth;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.json.BoundBody;
import java.util.Optional;

/**
 * Body of RECORD_GROWTH_STEP (30071). The broker records the plan and makes the change together, and
 * only once: a step that it has already is answered with success.
 *
 * @param plan as it is after the step
 * @param isEnd removes the plan instead, unless the broker is at a later step than {@code plan}
 */
public record GrowthStep(
        GrowthPlan plan, Optional<TopicChange> change, @Wire.Name("end") boolean isEnd)
        implements BoundBody {}
