package io.apogeemq.admin.cli.pipe;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.apogeemq.common.message.Message;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.Charset;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The input of {@code produce} is read as it was meant, or refused. */
class ProduceInputTest {
    private static InputLines lines(byte[] bytes) throws IOException {
        return new InputLines(new ByteArrayInputStream(bytes), 300, () -> {});
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void readsWhatWindowsWrites(String charset) throws IOException {
        InputLines lines = lines("\uFEFF上一\r\n\r\n b \nlast".getBytes(Charset.forName(charset)));

        for (String expected : List.of("上一", "", " b ", "last")) {
            assertEquals(expected, lines.next());
        }
        assertNull(lines.next());
    }

    @Test
    void refusesALineThatIsNoTextOrEndless() throws IOException {
        for (String bad : List.of("Zürich", "a\0b", "a\rb", "a".repeat(301))) {
            InputLines lines = lines(("good\n" + bad).getBytes(ISO_8859_1));

            assertEquals("good", lines.next());
            assertThrows(IllegalArgumentException.class, lines::next);
            assertEquals(2, lines.number());
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "hello",
                "[]",
                "null",
                "{}",
                "{'body':'a'",
                "{'body':'a",
                "{'body':'a'}{'body':'b'}",
                "{'body':{'id':1}}",
                "{'body':1.50}",
                "{'body':'a','body':'b'}",
                "{'body':'a','bodyBase64':'YQ=='}",
                "{'bodyBase64':'?'}",
                "{'body':'\\ud83d'}",
                "{'body':'a','tags':'b'}",
                "{'body':'a','keys':['b c']}",
                "{'body':'a','priority':1.5}",
                "{'body':'a','properties':{'UNIQ_KEY':'1'}}",
                "{'body':'a','properties':{'b':''}}",
                "{'body':'a','properties':{'b':1.10}}",
                "{'body':'a','properties':{'$ref':'b'}}"
            })
    void refusesJsonThatItWouldHaveToGuess(String line) {
        assertThrows(
                IllegalArgumentException.class,
                () -> MessageLine.read("t", line.replace('\'', '"')));
    }

    @Test
    void takesWholeNumbersAndNulls() {
        String line =
                "{'body':'北😀', 'tag':null, 'keys':[1], 'properties':{'城':5, 'ü':true}}"
                        .replace('\'', '"');

        assertEquals(
                Message.builder("t")
                        .body("北😀")
                        .keys("1")
                        .property("城", "5")
                        .property("ü", "true")
                        .build(),
                MessageLine.read("t", line).message().build());
    }
}
