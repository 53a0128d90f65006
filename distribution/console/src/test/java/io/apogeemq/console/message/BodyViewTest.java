package io.apogeemq.console.message;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.client.compress.BodyCodec;
import io.apogeemq.common.TestSeed;
import io.apogeemq.common.message.CompressionType;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.message.MessageProperties;
import io.apogeemq.common.message.SysFlag;
import io.apogeemq.console.message.BodyView.Format;
import io.apogeemq.console.message.BodyView.Shown;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class BodyViewTest {
    @Test
    void indentsJsonAndChangesNothingElse() {
        Shown shown = show(" {\"a b\" : 1.10, \"q\\\"\\\\\": [ ], \"n\":12345678901234567890} ");

        assertEquals(Format.JSON, shown.format());
        assertEquals(
                List.of(
                        "{",
                        "\t\"a b\": 1.10,",
                        "\t\"q\\\"\\\\\": [],",
                        "\t\"n\": 12345678901234567890",
                        "}"),
                shown.text().lines().toList());
    }

    @Test
    void showsWhatIsAlmostJsonAsItIs() {
        for (String body : List.of("{'a b': 1}", "{\"a\": 1", "[".repeat(10_000), "{} and more")) {
            assertEquals(new Shown(Format.TEXT, body, false), show(body));
        }
    }

    @Test
    void showsOtherBytesInHex() {
        Shown shown = BodyView.of(message(0, new byte[] {'A', 0, (byte) 0xFF})).show(Format.JSON);

        assertEquals(Format.HEX, shown.format());
        assertEquals("00000000 41 00 ff A..", shown.text().strip().replaceAll(" +", " "));
    }

    @Test
    void cutsALongTextBetweenTwoCharacters() {
        Shown shown = show("消".repeat(100_000));

        assertEquals(new Shown(Format.TEXT, "消".repeat(BodyView.MAX_SHOWN_BYTES / 3), true), shown);
    }

    @Test
    void leavesABodyCompressedThatWouldBeTooLarge() {
        byte[] small =
                BodyCodec.compress(CompressionType.ZLIB, new byte[BodyView.MAX_PLAIN_BYTES + 1]);

        BodyView body =
                BodyView.of(message(SysFlag.withCompression(0, CompressionType.ZLIB), small));

        assertArrayEquals(small, body.bytes());
        assertTrue(body.problem().contains("more than"), body.problem());
    }

    @Test
    void showsAnyBodyWithoutLosingACharacter() {
        long seed = TestSeed.get();
        System.out.println("seed " + seed);
        var random = new Random(seed);
        List<String> pieces =
                List.of(
                        "{", "}", "[", "]", "\"", "\"a\"", "\\", ":", ",", " ", "1", "null", "'",
                        "消");
        for (int round = 0; round < 5_000; round++) {
            String body =
                    "["
                            + random.ints(random.nextInt(8), 0, pieces.size())
                                    .mapToObj(pieces::get)
                                    .collect(Collectors.joining())
                            + (random.nextBoolean() ? "]" : "");

            assertEquals(body.replaceAll("\\s", ""), show(body).text().replaceAll("\\s", ""));
        }
    }

    private static Shown show(String body) {
        return BodyView.of(message(0, body.getBytes(StandardCharsets.UTF_8))).show(Format.JSON);
    }

    private static MessageExt message(int sysFlag, byte[] body) {
        var host = new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);
        return new MessageExt(
                "t",
                0,
                0,
                0,
                0,
                sysFlag,
                0,
                host,
                0,
                host,
                0,
                0,
                0,
                body,
                MessageProperties.EMPTY,
                0);
    }
}
