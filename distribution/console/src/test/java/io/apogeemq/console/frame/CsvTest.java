package io.apogeemq.console.frame;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class CsvTest {
    @Test
    void noTextControlsATerminal() throws IOException {
        var out = new ByteArrayOutputStream();
        var csv = new Csv(out);

        csv.row("key\033[2J\0\233");
        csv.end();

        assertEquals("\uFEFF\"key\\u001B[2J\\u0000\\u009B\"\r\n", out.toString(UTF_8));
    }

    @Test
    void noTextBecomesAFormulaAndNumbersStayNumbers() throws IOException {
        var out = new ByteArrayOutputStream();
        var csv = new Csv(out);

        csv.row("=1+1", " @SUM(A1)", "\tx", "＝1", "-2", -2, "a;=\"b\"\n订单");
        csv.end();

        assertEquals(
                "\uFEFF\"'=1+1\",\"' @SUM(A1)\",\"'\tx\",\"'＝1\",\"'-2\",\"-2\",\"a;=\"\"b\"\"\n订单\"\r\n",
                out.toString(UTF_8));
    }
}
