package io.apogeemq.e2e.replication;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.apogeemq.broker.BrokerServer;
import io.apogeemq.store.StoreFixture;
import io.apogeemq.store.file.StoreFiles;
import io.apogeemq.store.replica.ConfirmedFile;
import java.nio.file.Path;
import java.util.stream.Stream;

/** A master that lacks messages which another member has. */
abstract class TwoHistories extends TwoSites {

    interface History {
        void happen() throws Exception;
    }

    BrokerServer rollBack(History lost, String... settings) throws Exception {
        return rollBack(() -> {}, lost, settings);
    }

    /** Returns a master from a snapshot with 10 messages. Its slave "b" has what came later, and refuses to follow. */
    BrokerServer rollBack(History shared, History lost, String... settings) throws Exception {
        east.awaitMaster(startPair("a", settings), 1);
        send(east, 10);
        shared.happen();
        east.stop("a");
        StoreFixture.copyTree(directory.resolve("east/a"), directory.resolve("east/snapshot"));
        east.awaitMaster(east.startMaster("a", settings), 1);
        lost.happen();
        // A slave learns of a confirmation a moment after the client.
        long end = east.member("a").logEnd();
        Path note = directory.resolve("east/b/data/store/confirmedOffset");
        until(() -> ConfirmedFile.read(StoreFiles.onDisk(), note) >= end);
        east.stop("a");
        east.stop("b");
        BrokerServer master = startPair("snapshot", settings);
        until(() -> east.status(east.member("b")).state().contains("lacks confirmed"));
        return master;
    }

    BrokerServer startPair(String masterFolder, String... settings) {
        BrokerServer master = east.startMaster(masterFolder, settings);
        east.startSlave("b", 1, settings);
        return master;
    }

    static String salvage(BrokerGroup site, String... options) {
        return site.admin(
                Stream.concat(Stream.of("salvage", "-c", "Cluster"), Stream.of(options))
                        .toArray(String[]::new));
    }

    /** Each message that was sent is there once, and no loss is reported. */
    void assertWhole(BrokerGroup site, BrokerServer master) throws InterruptedException {
        assertEquals(sent.size(), site.messages(master, "Orders", QUEUES));
        assertEquals(sent, new Traffic(site.nameServers()).consume(sent.size()));
        assertFalse(findings(site).contains("messages-lost"), () -> run(site, "doctor").out());
    }
}
