package io.apogeemq.docs;

import io.apogeemq.admin.diagnosis.finding.Kind;
import java.io.IOException;
import java.util.Locale;
import java.util.Map;
import java.util.ResourceBundle;
import org.junit.jupiter.api.Test;

/** The {@link ReferencePage} of findings has every kind, with the remedy that the tools print. */
class FindingsReferenceTest {
    private static final ResourceBundle TEXTS =
            ResourceBundle.getBundle("io.apogeemq.admin.diagnosis.finding.findings", Locale.ROOT);

    /** The variant whose remedy the page shows, unless it is the kind's own. */
    private static final Map<Kind, String> USUAL_CASES =
            Map.of(
                    Kind.NAMESERVERS_DISAGREE,
                    ".brokers",
                    Kind.NO_MASTER,
                    ".elected",
                    Kind.SLAVE_OUT_OF_SYNC,
                    ".member",
                    Kind.MESSAGES_LOST,
                    ".end",
                    Kind.NO_MEMBER,
                    ".cluster",
                    Kind.RETRY_LIMIT,
                    ".own",
                    Kind.MIGRATION_WAY,
                    ".live",
                    Kind.MIGRATION_STEP,
                    ".rocksdb",
                    Kind.SETTING_DIFFERS,
                    ".ignored",
                    Kind.SAFER_DEFAULT,
                    ".full-disk");

    @Test
    void isWhatTheFindingsSay() throws IOException {
        var page = new ReferencePage("findings.md");
        for (Kind kind : Kind.values()) {
            page.put(kind.id(), remedy(kind));
        }
        page.check();
    }

    private static String remedy(Kind kind) {
        String key = kind.id() + USUAL_CASES.getOrDefault(kind, "") + ".remedy";
        return TEXTS.getString(TEXTS.containsKey(key + ".nodes") ? key + ".nodes" : key)
                .replaceFirst("(?<=\\.) To [^.]*:$", "") // it only introduces a command
                .replaceFirst(" See docs/\\S+$", "")
                .replaceAll("docs/\\w+/([\\w-]+)\\.md[\\w#-]*", "[$1](../$0)")
                .replace("../docs/", "../")
                .replaceFirst(": [^.]*\\{\\w+\\|[^.]*", "") // a clause that only gives counts
                .replace("group {group}", "the group")
                .replace("in {leftMillis}", "by themselves")
                .replaceAll("\\{(\\w+)}", "*$1*")
                .replace("|", "\\|");
    }
}
