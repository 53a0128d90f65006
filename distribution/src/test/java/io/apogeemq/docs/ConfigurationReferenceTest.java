package io.apogeemq.docs;

import io.apogeemq.admin.operations.metadata.ApplyKeyRows;
import io.apogeemq.broker.config.BrokerConfigKeys;
import io.apogeemq.broker.config.SetKeys;
import io.apogeemq.common.config.ConfigReference;
import io.apogeemq.common.config.ConfigSchema;
import io.apogeemq.namesrv.NamesrvConfig;
import io.apogeemq.node.NodeKeys;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Test;

/** The {@link ReferencePage} of settings is what the schemas say. */
class ConfigurationReferenceTest {
    @Test
    void isWhatTheSchemasSay() throws IOException {
        var page =
                new ReferencePage("configuration.md")
                        .put(
                                "node",
                                ConfigReference.of(
                                        ConfigSchema.builder().add(NodeKeys.all()).build()))
                        .put("broker", ConfigReference.of(BrokerConfigKeys.SCHEMA))
                        .put("replicaSet", ReferencePage.codeList(SetKeys.all()))
                        .put("nameServer", nameServerSections());
        ApplyKeyRows.putInto(page);
        page.check();
    }

    /** A section that only repeats the first rows of the broker's becomes a link to them. */
    private static String nameServerSections() {
        String broker = ConfigReference.of(BrokerConfigKeys.SCHEMA);
        StringBuilder text = new StringBuilder();
        for (String section : ConfigReference.of(NamesrvConfig.SCHEMA).split("(?m)^(?=## )")) {
            text.append(broker.contains(section.strip()) ? linkToBroker(section) : section);
        }
        return text.toString();
    }

    private static String linkToBroker(String section) {
        List<String> lines = section.strip().lines().toList();
        String title = lines.get(0).substring("## ".length());
        String anchor = title.toLowerCase(Locale.ROOT).replace(' ', '-');
        String lastKey = lines.get(lines.size() - 1).split("`", -1)[1];
        return "## %s\n\nA NameServer takes [the broker's keys](#%s), from the first one through `%s`.\n\n"
                .formatted(title, anchor, lastKey);
    }
}
