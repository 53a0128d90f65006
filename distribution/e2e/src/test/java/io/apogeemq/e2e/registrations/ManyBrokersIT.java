package io.apogeemq.e2e.registrations;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.common.GateOnly;
import io.apogeemq.e2e.Install;
import io.apogeemq.e2e.Nightly;
import io.apogeemq.e2e.ServerProcess;
import io.apogeemq.remoting.transport.EventLoops;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * A thousand brokers fit a NameServer as it is shipped. Only the nightly build starts them all; the
 * others start a quarter, with a quarter of the heap.
 */
@GateOnly
class ManyBrokersIT {
    private static final boolean IS_FULL_SIZE = Nightly.IS_ON;

    @Test
    void routesToManyBrokersThatStartAtOnce() {
        TopicLayout layout = new TopicLayout(IS_FULL_SIZE ? 1_000 : 250);
        try (ServerProcess namesrv =
                        ServerProcess.namesrv(
                                Install.shared(),
                                Install.folderFor(ManyBrokersIT.class),
                                IS_FULL_SIZE ? "" : "-Xmx32m");
                EventLoops loops = new EventLoops("load", 1, EventLoops.Transport.AUTO);
                SimulatedCluster cluster = new SimulatedCluster(layout, namesrv.address(), loops)) {
            cluster.awaitRegistered();

            cluster.awaitRoute(TopicLayout.narrow(layout.narrowTopics() - 1), 4, 1);
            cluster.brokers().forEach(broker -> broker.put(TopicLayout.topic("everywhere", 2)));
            cluster.awaitRoute("everywhere", layout.brokers(), 2);
            assertEquals(List.of(), namesrv.logged("ERROR"));
        }
    }
}
