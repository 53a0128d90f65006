package io.apogeemq.broker.topic;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.broker.BrokerFixture;
import io.apogeemq.common.Live;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.store.file.ForwardingFiles;
import io.apogeemq.store.file.StoreFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Names on a file system that ignores case and has no '|', as that of Windows. */
@Live
class FolderNamesTest {
    @TempDir Path directory;

    private static final class Laptop extends ForwardingFiles {
        Laptop() {
            super(StoreFiles.onDisk());
        }

        @Override
        public boolean exists(Path path) {
            String lower = path.getFileName().toString().toLowerCase(Locale.ROOT);
            return super.exists(path) || super.exists(path.resolveSibling(lower));
        }

        @Override
        public void makeDirectories(Path folder) throws IOException {
            if (folder.toString().contains("|")) {
                throw new IOException("invalid name");
            }
            super.makeDirectories(folder);
        }
    }

    @Test
    void refusesTopicsThatWouldShareAFolderOrHaveNone() {
        try (var broker = new BrokerFixture(new Laptop(), directory)) {
            broker.createTopic("Orders", 1, 6);

            for (String topic :
                    List.of("orders", "a|b", "RMQ_SYS_WHEEL_TIMER", "schedule_topic_xxxx")) {
                var answer = broker.send(topic, 0, "");
                assertNotEquals(ResponseCode.SUCCESS, answer.code(), topic);
                assertTrue(answer.remark().contains("file system"), answer.remark());
            }
            assertEquals(ResponseCode.SUCCESS, broker.send("Orders", 0, "").code());
            assertEquals(ResponseCode.SUCCESS, broker.send("Bills", 0, "").code());
        }
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void takesThemAllOnLinux() {
        try (var broker = new BrokerFixture(directory)) {
            for (String topic : List.of("Orders", "orders", "a|b", "NUL")) {
                assertEquals(ResponseCode.SUCCESS, broker.send(topic, 0, "").code(), topic);
            }
        }
    }
}
