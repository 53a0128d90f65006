package io.apogeemq.common.io;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.charset.Charset;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class TextInputTest {
    @Test
    void everyTextSurvivesEveryEncoding() throws IOException {
        // U+10000 begins with the surrogate that marks invalid bytes.
        int[] characters = {'a', '\r', '\n', 0xFE, 0xFF, 0x4E0A, 0xFFFD, 0x10000, 0x1F600};
        var random = new Random(1);
        for (int i = 0; i < 500; i++) {
            int[] chosen =
                    random.ints(random.nextInt(8), 0, characters.length)
                            .map(it -> characters[it])
                            .toArray();
            String text = new String(chosen, 0, chosen.length);

            assertEquals(text, TextInput.decode(text.getBytes(UTF_8)));
            for (Charset charset : List.of(UTF_8, UTF_16LE, UTF_16BE)) {
                assertEquals(text, TextInput.decode(("\uFEFF" + text).getBytes(charset)));
            }
            assertEquals(0, TextInput.invalidLine(text));
        }
    }

    @Test
    void namesTheLineOfOtherBytes() throws IOException {
        assertEquals(
                3,
                TextInput.invalidLine(TextInput.decode("a\r\n\r\ncafé\nb".getBytes(ISO_8859_1))));
        assertEquals(1, TextInput.invalidLine(TextInput.decode("ÿes!".getBytes(ISO_8859_1))));
    }
}
