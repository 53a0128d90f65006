package io.apogeemq.remoting.protocol.growth;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.json.WireJsonException;
import io.apogeemq.remoting.protocol.growth.GrowthPlan.Intake;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

class GrowthBodiesTest {
    private static final long SEED = 20;
    private static final int ROUNDS = 200;

    private final Random random = new Random(SEED);

    @Test
    void readsWhatItWrites() {
        for (int i = 0; i < ROUNDS; i++) {
            GrowthStep step = step();
            var plans = new GrowthPlanList(List.of(step.plan()));
            var topic =
                    new TopicWork(
                            topic(),
                            offsets(),
                            offsets(),
                            groups(),
                            List.of(text()),
                            List.of(text()),
                            Optional.of("G"));
            var work =
                    new PendingWork(
                            random.nextLong(), i, random.nextLong(), List.of(topic), text());

            assertEquals(step, WireJson.read(step.toJson(), GrowthStep.class), "seed " + SEED);
            assertEquals(
                    plans, WireJson.read(plans.toJson(), GrowthPlanList.class), "seed " + SEED);
            assertEquals(work, WireJson.read(work.toJson(), PendingWork.class), "seed " + SEED);
        }
    }

    @Test
    void refusesATruncatedStep() {
        for (int i = 0; i < ROUNDS; i++) {
            byte[] whole = step().toJson();
            byte[] part = Arrays.copyOf(whole, random.nextInt(whole.length));

            assertThrows(
                    WireJsonException.class,
                    () -> WireJson.read(part, GrowthStep.class),
                    "seed " + SEED);
        }
    }

    private GrowthStep step() {
        GrowthPlan plan =
                GrowthPlan.of(text(), text(), random.nextLong(), List.of(text(), text()))
                        .withStep(random.nextInt())
                        .withIntake(Intake.values()[random.nextInt(Intake.values().length)])
                        .withNote(text(), text())
                        .recordedAt(random.nextLong());
        return new GrowthStep(
                plan,
                random.nextBoolean()
                        ? Optional.of(new TopicChange(topic(), groups()))
                        : Optional.empty(),
                random.nextBoolean());
    }

    private TopicConfig topic() {
        return TopicConfig.of(text(), random.nextInt(99), random.nextInt(99), random.nextInt(8));
    }

    private List<GroupOffsets> groups() {
        return List.of(new GroupOffsets(text(), offsets()));
    }

    private List<Long> offsets() {
        return random.longs(random.nextInt(5)).boxed().toList();
    }

    private String text() {
        StringBuilder text = new StringBuilder();
        random.ints(random.nextInt(12), 1, 300).forEach(text::appendCodePoint);
        return text.toString();
    }
}
