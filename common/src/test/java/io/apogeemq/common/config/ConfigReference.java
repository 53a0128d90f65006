package io.apogeemq.common.config;

import java.util.List;

/** Writes the reference of a schema as Markdown tables, without keys that have no effect. */
public final class ConfigReference {
    private ConfigReference() {}

    public static String of(ConfigSchema schema) {
        StringBuilder text = new StringBuilder();
        for (ConfigSchema.Section section : schema.sections()) {
            List<ConfigKey> keys = section.keys().stream().filter(ConfigKey::hasEffect).toList();
            if (keys.isEmpty()) {
                continue;
            }
            if (!section.title().isEmpty()) {
                text.append("## ").append(section.title()).append("\n\n");
            }
            text.append("| key | type | default | range | reloadable | meaning |\n");
            text.append("|---|---|---|---|---|---|\n");
            for (ConfigKey key : keys) {
                appendRow(text, key);
            }
            text.append('\n');
        }
        if (!schema.critical().isEmpty()) {
            List<String> names = schema.critical().stream().map(key -> "`" + key + "`").toList();
            text.append("Critical keys: ").append(String.join(", ", names)).append(".\n\n");
        }
        return text.toString();
    }

    private static void appendRow(StringBuilder text, ConfigKey key) {
        String[] cells = {
            "`" + key.name() + "`",
            key.typeText(),
            key.shownDefault(),
            key.range(),
            key.isReloadable() ? "yes" : "no",
            key.meaning()
        };
        for (String cell : cells) {
            text.append("| ").append(cell.replace("|", "\\|")).append(' ');
        }
        text.append("|\n");
    }
}
