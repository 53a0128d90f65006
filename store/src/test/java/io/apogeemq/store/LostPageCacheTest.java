package io.apogeemq.store;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.concurrent.ManualClock;
import io.apogeemq.store.closed.ClosedStore;
import io.apogeemq.store.crash.ManualLoops;
import io.apogeemq.store.crash.SimulatedDisk;
import io.apogeemq.store.dispatch.ArrivalListener;
import io.apogeemq.store.file.ForwardingFiles;
import io.apogeemq.store.file.StoreFiles;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Which crashes within one boot count as a power cut, after which a replica must catch up. */
class LostPageCacheTest {
    private final StoreConfig config = StoreFixture.config(Path.of("/store"));
    private final SimulatedDisk disk = new SimulatedDisk(1);

    @BeforeEach
    void openAndNeverClose() {
        ManualClock clock = new ManualClock();
        MessageStore.open(config, ArrivalListener.NONE, clock, disk, new ManualLoops(clock));
    }

    @Test
    void aKilledProcessLosesNothing() throws IOException {
        assertFalse(new ClosedStore(config, disk.afterKill(2)).hadPowerCut());
    }

    @Test
    void aVolumeThatWasMountedAgainHadAPowerCut() throws IOException {
        assertTrue(new ClosedStore(config, disk.afterRemount(2)).hadPowerCut());
    }

    @Test
    void theLogMayHaveAVolumeOfItsOwn() throws IOException {
        StoreFiles files =
                new ForwardingFiles(disk.afterKill(2)) {
                    @Override
                    public String mountId(Path directory) {
                        return directory.equals(config.commitLogDir())
                                ? "other"
                                : super.mountId(directory);
                    }
                };

        assertTrue(new ClosedStore(config, files).hadPowerCut());
    }
}
