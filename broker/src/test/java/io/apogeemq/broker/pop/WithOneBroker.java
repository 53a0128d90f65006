package io.apogeemq.broker.pop;

import io.apogeemq.broker.BrokerFixture;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;

/** Starts one broker for all tests of a class. Each test needs a topic of its own. */
abstract class WithOneBroker {
    static BrokerFixture broker;

    @BeforeAll
    static void start(@TempDir Path directory) {
        broker = new BrokerFixture(directory);
    }

    @AfterAll
    static void stop() {
        broker.close();
    }
}
