package io.apogeemq.monitoring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import org.junit.jupiter.api.Test;

class JoinedFamiliesTest {
    @Test
    void writesTheCommentsOfAFamilyAndEachSeriesOnce() throws IOException {
        String comments = "# HELP lag Messages.\n# TYPE lag gauge\n";
        String first = "lag{broker=\"a\"} 1\n";
        String second = "lag{broker=\"#b\"} 2\nlag{broker=\"丙\"} 3\n";
        var joined = new JoinedFamilies();
        for (String text : List.of("", comments + first, comments + second, comments + first)) {
            try (OutputStream part = joined.add("lag")) {
                part.write(text.getBytes(UTF_8));
            }
        }
        var out = new ByteArrayOutputStream();

        joined.writeTo(out);

        assertEquals(comments + first + second, out.toString(UTF_8));
    }
}
