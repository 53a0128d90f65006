package io.apogeemq.broker.failover;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.remoting.protocol.replica.BrokerEpochs;
import io.apogeemq.store.file.StoreFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogEpochsTest {
    @TempDir private Path root;

    @Test
    void aLogHasTheEpochThatItsEndHasReached() throws IOException {
        LogEpochs epochs = open();
        assertEquals(0, epochs.at(100));

        epochs.begin(1, 0);
        epochs.begin(3, 100);

        assertEquals(1, epochs.at(99));
        assertEquals(3, epochs.at(100));
        assertEquals(3, open().at(1000));
    }

    @Test
    void anEpochBeginsAgainAfterAnInterruptedStart() throws IOException {
        LogEpochs epochs = open();
        epochs.begin(1, 0);
        epochs.begin(2, 50);

        epochs.begin(2, 60);

        assertEquals(1, epochs.at(59));
        assertEquals(2, epochs.at(60));
    }

    @Test
    void aReplicaTakesOverTheEpochsOfItsMaster() throws IOException {
        LogEpochs epochs = open();
        epochs.begin(1, 0);
        epochs.begin(2, 50);
        epochs.begin(3, 70);
        List<BrokerEpochs.Epoch> ofMaster =
                List.of(
                        new BrokerEpochs.Epoch(1, 0, 60),
                        new BrokerEpochs.Epoch(4, 60, BrokerEpochs.OPEN));

        epochs.copy(new BrokerEpochs("cluster", "group", 0, 100, ofMaster));

        assertEquals(1, epochs.at(59));
        assertEquals(4, open().at(70));
    }

    private LogEpochs open() {
        return new LogEpochs(StoreFiles.onDisk(), root);
    }
}
