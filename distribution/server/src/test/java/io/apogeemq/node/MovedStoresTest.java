package io.apogeemq.node;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.broker.replication.MemberStore;
import io.apogeemq.common.error.MqException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MovedStoresTest {
    @TempDir Path folder;

    @Test
    void onlyANewNodeWithAnotherBrokersStoreNeedsAWrittenRetention() throws IOException {
        writeSettings();
        check();
        Path config = Files.createDirectories(folder.resolve("data/broker-a/config"));

        String refusal = assertThrows(MqException.class, this::check).getMessage();

        assertTrue(refusal.contains("fileReservedTime="), refusal);
        check("fileReservedTime=72");
        for (Path sign :
                List.of(MemberStore.restoredMarker(config), folder.resolve(NodeFiles.JOINED))) {
            Files.createFile(sign);
            check();
            Files.delete(sign);
        }
    }

    /** A node without a controller has no other sign of a start until its set has had a master. */
    @Test
    void aNodeWhoseFirstStartWasCutShortStartsAgain() throws IOException {
        writeSettings();
        new DataOwner(NodeSettings.read(folder, Map.of(), List.of())).note();
        Files.createDirectories(folder.resolve("data/broker-a/config"));

        assertDoesNotThrow(() -> check());
    }

    private void writeSettings() throws IOException {
        Files.writeString(folder.resolve(NodeFiles.SECRETS), "authorizationEnabled=false");
        Files.writeString(
                folder.resolve(NodeFiles.SETTINGS), "nodeName=127.0.0.1\nnodes=127.0.0.1");
    }

    private void check(String... words) {
        MovedStores.check(NodeSettings.read(folder, Map.of(), List.of(words)));
    }
}
