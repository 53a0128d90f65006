package io.apogeemq.broker.filter.sql;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Collections;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Invalid expressions are refused with position and reason, huge ones before they cost much. */
class SqlSyntaxTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "``                      |  1 | there is no condition",
                "a =                     |  4 | expected a property or value, but found the end",
                "a = 5)                  |  6 | unexpected ')' after a complete condition",
                "color LIKE 'r%'         |  7 | unexpected 'LIKE'; use STARTSWITH, ENDSWITH or CONTAINS",
                "a + 1 = 6               |  3 | unexpected '+'; there is no arithmetic",
                "a = 5 AND b c           | 13 | unexpected 'c' after a complete condition",
                "a != 5                  |  3 | unexpected '!'; 'not equal' is '<>'",
                "a = \"red\"             |  5 | unexpected '\"'; texts are in single quotes, names in none",
                "order.id = 5            |  6 | unexpected '.'; names consist of the letters a to z, digits, '_' and '$'",
                "цвет = 5                |  1 | unexpected 'ц'; names consist of the letters a to z, digits, '_' and '$'",
                "a = 'red                |  5 | the text has no end; close it with a quote",
                "a = 5 /* more           |  7 | the comment has no end; close it with '*/'",
                "a = 007                 |  5 | the number '007' begins with 0",
                "a > 'x'                 |  3 | '>' compares numbers and properties, but one side is a text",
                "a > 3 > 2               |  7 | '>' compares numbers and properties, but one side is a condition",
                "a = NULL                |  3 | NULL can't be compared; use IS NULL or IS NOT NULL",
                "a IS 5                  |  6 | expected NULL, but found '5'",
                "a IN (5)                |  7 | expected a text in single quotes, but found '5'",
                "a IN ()                 |  7 | expected a text in single quotes, but found ')'",
                "a IN ('x' 'y')          | 11 | expected ',' or ')', but found 'y'",
                "a NOT = 5               |  7 | unexpected '='; NOT after a value needs BETWEEN, IN, CONTAINS, STARTSWITH or ENDSWITH",
                "a BETWEEN 9 AND 1       |  3 | BETWEEN needs the lower number first; nothing can match",
                "a = 9223372036854775808 |  5 | '9223372036854775808' is too large; the largest whole number is 9223372036854775807",
                "a > 1e-400              |  5 | '1e-400' is outside the range of decimal numbers",
                "TRUE AND 5              | 10 | expected a condition, but found a number or text alone",
            })
    void namesPositionAndReason(String expression, int position, String reason) {
        var refused = assertThrows(SqlSyntaxException.class, () -> SqlFilter.compile(expression));

        assertEquals(
                "SQL92 expression is invalid at position " + position + ": " + reason,
                refused.getMessage());
    }

    @Test
    void limitsWhatAnExpressionCosts() {
        String deep = "(".repeat(10_000) + "a = 5" + ")".repeat(10_000);
        String negated = "NOT ".repeat(10_000) + "a";
        String chained = "a" + " = a".repeat(10_000);
        String manyNames =
                IntStream.range(0, 200)
                        .mapToObj(i -> "a" + i + " = 5")
                        .collect(Collectors.joining(" OR "));
        String longNumber = "a = " + "9".repeat(10_000) + ".5";
        String tooLong = "a = '" + "x".repeat(SqlFilter.MAX_LENGTH) + "'";

        for (String expression :
                new String[] {deep, negated, chained, manyNames, longNumber, tooLong}) {
            assertThrows(SqlSyntaxException.class, () -> SqlFilter.compile(expression));
        }
    }

    @Test
    void acceptsWhatApplicationsGenerate() {
        StringBuilder ids = new StringBuilder("id IN ('0'");
        for (int i = 1; i < 3000; i++) {
            ids.append(",'").append(i).append("'");
        }
        String chain = "(".repeat(90) + "a" + " = a".repeat(900) + ")".repeat(90);
        String alternatives = String.join(" OR ", Collections.nCopies(400, "a = 5")) + " OR a = 6";

        assertTrue(SqlFilters.accepts(ids + ")", Map.of("id", "2999")));
        assertFalse(SqlFilters.accepts(ids + ")", Map.of("id", "3000")));
        assertTrue(SqlFilters.accepts(alternatives, Map.of("a", "6")));
        assertFalse(SqlFilters.accepts(chain, Map.of("a", "6")));
    }

    @Test
    void zeroMayBeWrittenAsADecimalNumber() {
        for (String zero : new String[] {"0.0", "-0.00", ".0", "0.", "0e0", "0.0E12"}) {
            assertTrue(SqlFilters.accepts("a > " + zero, Map.of("a", "0.5")), zero);
            assertTrue(SqlFilters.accepts("a = " + zero, Map.of("a", "0")), zero);
        }
    }

    @Test
    void theLongestChainsNeedLittleStack() throws Exception {
        assertAcceptsOnStack(200, "a=1" + " <> FALSE".repeat(999));
        assertAcceptsOnStack(200, "a=1" + " IS NOT NULL".repeat(999));
    }

    @Test
    void theDeepestExpressionLeavesRoomOnAServerStackOf512Kib() throws Exception {
        assertAcceptsOnStack(
                384,
                "(a=2 OR a=1 AND ".repeat(99) + "a=1" + (" <> FALSE".repeat(6) + ")").repeat(99));
    }

    private static void assertAcceptsOnStack(long kib, String expression) throws Exception {
        var accepts = new FutureTask<>(() -> SqlFilters.accepts(expression, Map.of("a", "1")));
        new Thread(null, accepts, "small-stack", kib * 1024).start();
        assertTrue(accepts.get());
    }
}
