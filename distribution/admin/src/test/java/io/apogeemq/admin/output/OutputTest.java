package io.apogeemq.admin.output;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.remoting.command.ReleaseName;
import io.apogeemq.remoting.json.WireJson;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OutputTest {
    @Test
    void columnsGrowWithTheirWidestCellAndLinesEndWithoutBlanks() {
        TextTable table = new TextTable().column("#A", 4).column("#Name", 2).column("#C", 3);

        table.row("a cell that is wide", 1, "x").row("b", 22_222_222, "");

        assertEquals(
                List.of(
                        "#A                   #Name     #C",
                        "a cell that is wide  1         x",
                        "b                    22222222"),
                printed(table));
    }

    @Test
    void escapedCellsStayInTheirColumns() {
        TextTable table = new TextTable().column("#Client", 2).column("#N", 2).row("a\nb\033", 1);

        assertEquals(List.of("#Client     #N", "a\\nb\\u001B  1"), printed(table));
    }

    @Test
    void onlyTheToolEndsALine() {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        PrintStream out = new EscapingOutput(new PrintStream(bytes, true, StandardCharsets.UTF_8));

        out.printf("%s\t%.1f%n", List.of("a\n"), 1.5);
        out.append("订单\r").println(List.of((char) 0x9B, (char) 0x2028, (char) 0x202E));

        assertEquals(
                List.of("[a\\n]\t1.5", "订单\\r[\\u009B, \\u2028, \\u202E]"),
                bytes.toString(StandardCharsets.UTF_8).lines().toList());
    }

    @Test
    void indentsJsonWithoutTouchingItsTexts() {
        String indented =
                WireJson.indented(
                        out -> {
                            out.beginObject().name("a").beginArray().value(Long.MAX_VALUE);
                            out.beginObject().member("b", "x,{}:\"").endObject().endArray();
                            out.name("c").beginObject().endObject().endObject();
                        });

        assertTrue(indented.startsWith("{\n\t\"a\":[\n\t\t9223372036854775807,\n\t\t{"), indented);
        assertTrue(indented.contains("\"c\":{}"), indented);
        assertEquals(
                "x,{}:\"",
                WireJson.object(indented)
                        .arrayOrEmpty("a")
                        .toList(value -> value)
                        .get(1)
                        .asObject()
                        .requireString("b"));
    }

    @ParameterizedTest
    @CsvSource({
        "493, V5_4_0",
        "401, V4_9_4",
        "413, V5_0_0",
        "412, V5_0_0_SNAPSHOT",
        "213, V4_0_0",
        "100, 100"
    })
    void namesTheReleaseOfAVersionNumber(int version, String name) {
        assertEquals(name, ReleaseName.of(version));
    }

    @Test
    void printsTimesInTheLocalZone() {
        long millis =
                LocalDateTime.of(2026, 1, 31, 23, 59, 58, 7_000_000)
                        .atZone(ZoneId.systemDefault())
                        .toInstant()
                        .toEpochMilli();

        assertEquals("2026-01-31 23:59:58", TimeText.seconds(millis));
        assertEquals("2026-01-31 23:59:58,007", TimeText.millis(millis));
    }

    private static List<String> printed(TextTable table) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        table.print(new PrintStream(bytes, true, StandardCharsets.UTF_8));
        return bytes.toString(StandardCharsets.UTF_8).lines().toList();
    }
}
