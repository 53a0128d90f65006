package io.apogeemq.remoting.protocol.copyjob;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.apogeemq.common.error.MqException;
import io.apogeemq.remoting.json.JsonBody;
import io.apogeemq.remoting.json.WireJson;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class CopyJobBodiesTest {
    private static final long SEED = 15;

    private final SplittableRandom random = new SplittableRandom(SEED);

    @Test
    void readsWhatItWritesAndRefusesDamageWithAReason() {
        for (int i = 0; i < 300; i++) {
            List<CopyRange> ranges =
                    List.of(
                            CopyRange.following(random.nextInt()),
                            new CopyRange(1, random.nextLong(), random.nextLong()));
            var order =
                    new CopyOrder(
                            text(),
                            text(),
                            text(),
                            text(),
                            random.nextBoolean(),
                            ranges,
                            random.nextInt());
            var queue =
                    new QueueProgress(
                            random.nextInt(),
                            random.nextLong(),
                            random.nextLong(),
                            random.nextLong(),
                            random.nextLong());
            var state = CopyStatus.State.values()[random.nextInt(CopyStatus.State.values().length)];
            var status =
                    new CopyStatus(
                            order,
                            state,
                            random.nextLong(),
                            random.nextLong(),
                            List.of(queue),
                            text());
            var hold = new CopyHold(text(), text(), text(), text(), ranges, random.nextBoolean());

            check(
                    new CopyJobList(List.of(status), List.of(hold)),
                    json -> WireJson.read(json, CopyJobList.class));
            check(new QueueBounds(ranges), json -> WireJson.read(json, QueueBounds.class));
            check(
                    new DivertOrder(
                            text(),
                            text(),
                            text(),
                            text(),
                            random.nextInt(),
                            random.nextBoolean(),
                            random.nextBoolean()),
                    body -> WireJson.read(body, DivertOrder.class));
        }
    }

    private <T extends JsonBody> void check(T body, Function<byte[], T> read) {
        byte[] json = body.toJson();
        assertEquals(body, read.apply(json), "seed " + SEED);

        json[random.nextInt(json.length)] = (byte) random.nextInt(128);
        try {
            var unused = read.apply(json);
        } catch (MqException refused) {
            assertFalse(refused.getMessage().isEmpty(), "seed " + SEED);
        }
    }

    private String text() {
        return random.ints(random.nextInt(8), 1, 0x500)
                .mapToObj(Character::toString)
                .collect(Collectors.joining());
    }
}
