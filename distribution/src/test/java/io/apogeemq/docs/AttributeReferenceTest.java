package io.apogeemq.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.common.group.GroupAttributes;
import io.apogeemq.common.topic.Attribute;
import io.apogeemq.common.topic.AttributeSchema;
import io.apogeemq.common.topic.TopicAttributes;
import io.apogeemq.common.topic.TopicPair;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** The reference of attributes is what their descriptions say. {@code -Ddocs.write=true} writes it again. */
class AttributeReferenceTest {
    private static final Path REFERENCE = Path.of("..", "docs", "reference", "attributes.md");
    private static final String PAGE =
            """
            # Attributes of topics and groups

            Written from the descriptions that check them; a test keeps it so.
            `mqadmin updateTopic` and `updateSubGroup` take changes as `--attributes +name=value,-name`.

            ## Topics

            An unknown name is refused.

            %s
            A change is refused if the topic would get both of a pair:

            | one | the other | why |
            |---|---|---|
            %s
            ## Groups

            An unknown name is stored, unless it begins with `quota.`. mqadmin, the console and the broker's log warn of it.

            %s""";

    @Test
    void isWhatTheDescriptionsSay() throws IOException {
        String pairs =
                TopicPair.REFUSED.stream()
                        .map(it -> row(it.first().sign(), it.second().sign(), it.reason()))
                        .collect(Collectors.joining());
        String expected =
                PAGE.formatted(table(TopicAttributes.SCHEMA), pairs, table(GroupAttributes.SCHEMA));
        if (Boolean.getBoolean("docs.write")) {
            Files.writeString(REFERENCE, expected);
        }
        assertEquals(expected, Files.readString(REFERENCE));
    }

    private static String table(AttributeSchema schema) {
        var table = new StringBuilder("| attribute | values | meaning |\n|---|---|---|\n");
        for (Attribute<?> it : schema.all()) {
            String fixed =
                    it.isFixed()
                            ? " It is fixed at creation, by default as " + it.usual() + "."
                            : "";
            table.append(row("`" + it.name() + "`", it.values().expected(), it.meaning() + fixed));
        }
        return table.toString();
    }

    private static String row(String... cells) {
        return "| " + String.join(" | ", cells) + " |\n";
    }
}
