package io.apogeemq.console.frame;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class CsvTest {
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
