package io.apogeemq.broker.filter.sql;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.Slow;
import io.apogeemq.common.TestSeed;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Random expressions on random messages; {@code -Dsql.seed} repeats a run. */
@Slow
class GeneratedExpressionsTest {
    private static final int EXPRESSIONS = Boolean.getBoolean("nightly") ? 200_000 : 5_000;
    private static final int MESSAGES = 20;

    private final long seed = Long.getLong("sql.seed", TestSeed.get());
    private final Random random = new Random(seed);

    @Test
    void agreesWithTheReference() {
        int accepted = 0;
        for (int i = 0; i < EXPRESSIONS; i++) {
            ReferenceFilter reference = ReferenceFilter.random(random, 3);
            for (int j = 0; j < MESSAGES; j++) {
                Map<String, String> message = message();
                boolean expected = reference.accepts(message);
                assertEquals(
                        expected,
                        SqlFilters.accepts(reference.sql(), message),
                        () -> reference.sql() + " on " + message + ", -Dsql.seed=" + seed);
                accepted += expected ? 1 : 0;
            }
        }
        assertTrue(accepted > EXPRESSIONS, "most expressions accept something: " + accepted);
    }

    private Map<String, String> message() {
        Map<String, String> properties = new LinkedHashMap<>(Map.of("UNIQ_KEY", "7F00000100002A"));
        for (String name : ReferenceFilter.NAMES) {
            if (!name.equals("none") && random.nextInt(5) > 0) {
                properties.put(name, ReferenceFilter.one(random, ReferenceFilter.VALUES));
            }
        }
        return properties;
    }

    /** Whatever a client sends is compiled or refused with a position inside the text. */
    @Test
    void refusesRandomTextWithAPosition() {
        List<String> pieces =
                new ArrayList<>(
                        List.of(
                                " ",
                                "(",
                                ")",
                                "'",
                                "''",
                                "\"",
                                ",",
                                "=",
                                "<",
                                ">",
                                "<>",
                                "-",
                                "--",
                                "/*",
                                "*/",
                                "+",
                                ".",
                                "1",
                                "0",
                                "e",
                                "E5",
                                "9223372036854775808",
                                "\n",
                                "\0",
                                "\uD83D\uDE00",
                                "\uD83D",
                                "я",
                                "1e999",
                                "NOT",
                                "L"));
        for (Token.Kind kind : Token.Kind.values()) {
            pieces.add(" " + kind + " ");
        }
        int compiled = 0;
        for (int i = 0; i < 200_000; i++) {
            StringBuilder text = new StringBuilder(random.nextBoolean() ? "a = 5 " : "");
            for (int n = random.nextInt(12); n > 0; n--) {
                text.append(ReferenceFilter.one(random, pieces));
            }
            try {
                SqlFilters.accepts(text.toString(), Map.of("a", "5", "e", "-1"));
                compiled++;
            } catch (SqlSyntaxException e) {
                assertTrue(
                        e.position() >= 1 && e.position() <= text.length() + 1,
                        () -> "'" + text + "' -Dsql.seed=" + seed + ": " + e.getMessage());
            } catch (RuntimeException e) {
                throw new AssertionError("'" + text + "' -Dsql.seed=" + seed, e);
            }
        }
        assertTrue(compiled > 1000, "some are valid: " + compiled);
    }

    /** Stored properties come from producers, and may hold any bytes. */
    @Test
    void survivesPropertiesOfRandomBytes() {
        String expression =
                "a > 5 OR e < 1 OR a CONTAINS 'e' OR a = e OR a IN ('5','e') OR e ENDSWITH '5' OR a = TRUE";
        byte[] alphabet = {1, 1, 2, 2, 'a', 'e', '5', '.', '-', ' ', 0, -1};
        for (int i = 0; i < 200_000; i++) {
            byte[] properties = new byte[random.nextInt(24)];
            for (int j = 0; j < properties.length; j++) {
                properties[j] = alphabet[random.nextInt(alphabet.length)];
            }
            SqlFilters.accepts(expression, properties);
        }
    }
}
