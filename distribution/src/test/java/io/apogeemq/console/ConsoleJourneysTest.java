package io.apogeemq.console;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The frame in a real browser. */
class ConsoleJourneysTest {
    @Test
    void switchesTheLanguage(@TempDir Path home) {
        try (var browser = new Browser();
                var cluster = new ConsoleCluster(home)) {
            browser.open(cluster.console().url() + "/nothing");
            browser.awaitText("h1", "Not found");

            browser.click("#language");

            browser.awaitText("h1", "未找到");
            browser.screenshot(Path.of("target/screenshots/problem.png"));
            browser.assertNoErrors();
            cluster.http().json("/api/v1/openapi.json");
        }
    }
}
