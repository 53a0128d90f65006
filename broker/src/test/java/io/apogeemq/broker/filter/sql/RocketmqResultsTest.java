package io.apogeemq.broker.filter.sql;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.json.WireJson;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Our filter delivers what RocketMQ's does, except where that gives up or ignores a part of the text. */
class RocketmqResultsTest {
    /** Here text behind the first complete expression is ignored in RocketMQ, and refused by us. */
    private static final Set<String> IGNORED_TEXT =
            Set.of(
                    "c LIKE 'r%'",
                    "a + 1 = 6", "a = 2 + 3", "a = 0x5", "a = 05", "a = 5)", "a b", "a-b = 1");

    /** Here RocketMQ fails to evaluate, so it delivers nothing; we compare by value. */
    private static final Set<String> BY_VALUE =
            Set.of(
                    "b > 3",
                    "big > 1",
                    "sp = 5",
                    "sp > 4",
                    "exp = 100",
                    "exp > 99",
                    "five = 5",
                    "five > 4",
                    "TRUE = t",
                    "(c = 5) IS NULL",
                    "c = 5 OR a = 5");

    private static final Set<String> KNOWN_DIFFERENCES =
            Set.of(
                    // Properties can't be empty: RocketMQ's broker would skip this one.
                    "e IS NULL",
                    "e = ''",
                    // RocketMQ refuses zero as a decimal number.
                    "a > 0.0",
                    "z = 0e0",
                    // Java's notations for numbers are no decimal numbers to us.
                    "fd = 5.0",
                    "fd > 4.5",
                    "nan <> 5.0",
                    "nan > 5.0",
                    "inf > 5.0",
                    // Conditions that have nothing to do with the message are refused.
                    "'abc' CONTAINS 'a'",
                    "5 CONTAINS '5'",
                    "5 NOT CONTAINS '5'",
                    "a BETWEEN 1 AND -5",
                    // A condition against an absent property is unknown to us.
                    "a > 3 <> missing",
                    "-a IN ('x')",
                    "-(a = 5) = TRUE",
                    "z = 0L");

    @ParameterizedTest
    @ValueSource(strings = {"rocketmq-5.4.0.json", "rocketmq-5.5.0.json"})
    void deliversWhatRocketmqDelivers(String file) throws IOException {
        JsonObject results = read(file);
        Map<String, String> properties = results.requireObject("properties").toTexts();
        List<String> differences = new ArrayList<>();

        for (JsonObject each : results.arrayOrEmpty("cases").toObjects(it -> it)) {
            String sql = each.requireString("sql");
            String result = each.requireString("result");
            String ours = result(sql, properties);
            if (!KNOWN_DIFFERENCES.contains(sql) && !ours.equals(expected(sql, result))) {
                differences.add(sql + ": " + result + ", but ours is " + ours);
            }
        }

        assertEquals(List.of(), differences);
    }

    private static String result(String sql, Map<String, String> properties) {
        try {
            return SqlFilters.accepts(sql, properties) ? "delivered" : "not delivered";
        } catch (SqlSyntaxException e) {
            return "refused";
        }
    }

    private static String expected(String sql, String result) {
        if (IGNORED_TEXT.contains(sql)) {
            return "refused";
        }
        return switch (result) {
            case "parse-error", "ignored-text" -> "refused";
            case "true" -> "delivered";
            default -> BY_VALUE.contains(sql) ? "delivered" : "not delivered";
        };
    }

    private static JsonObject read(String file) throws IOException {
        try (InputStream in = RocketmqResultsTest.class.getResourceAsStream(file)) {
            return WireJson.object(in.readAllBytes());
        }
    }
}
