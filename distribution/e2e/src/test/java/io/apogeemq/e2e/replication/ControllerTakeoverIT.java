package io.apogeemq.e2e.replication;

import static io.apogeemq.e2e.replication.Takeover.NAME;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.e2e.ApacheBroker;
import io.apogeemq.e2e.ApacheServers;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.Install;
import io.apogeemq.e2e.Nightly;
import io.apogeemq.e2e.OsProcess;
import io.apogeemq.e2e.Readiness;
import io.apogeemq.e2e.ServerProcess;
import io.apogeemq.remoting.protocol.controller.SyncStateData;
import io.apogeemq.remoting.server.TestPorts;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Three of Apache's brokers leave Apache's controller for ours, as the manual says, while clients send
 * and consume. The set has had a failover, so its first master lacks confirmed messages.
 */
@Nightly
class ControllerTakeoverIT {
    private static final Path FOLDER = Install.folderFor(ControllerTakeoverIT.class);

    private final String theirController = "127.0.0.1:" + TestPorts.next();
    private Takeover set;

    @Test
    @SuppressWarnings("try") // Apache's controller only has to run
    void nothingAcknowledgedIsLostAndNoGroupSkipsAMessage() throws Exception {
        try (Takeover takeover = new Takeover(FOLDER);
                OsProcess apache =
                        ApacheServers.controller(FOLDER.resolve("theirs"), theirController);
                ServerProcess controller =
                        ServerProcess.controller(
                                Install.shared(), FOLDER.resolve("ours"), Map.of())) {
            set = takeover;
            ApacheBroker first = member().start();
            List<ApacheBroker> others = List.of(member(), member());
            Takeover.together(others, ApacheBroker::start);
            await(theirController, it -> Readiness.isReady(it, 2));
            try (LiveTraffic live = new LiveTraffic(set.nameServers())) {
                Traffic traffic = new Traffic(set.nameServers());
                List<String> early = traffic.send(0, 300);
                assertEquals(early, traffic.consumeAndCommit("Stopped", early.size()));
                live.awaitAll();
                String offsets = "Orders@Stopped";
                for (ApacheBroker slave : others) {
                    Deadline.await(
                            () ->
                                    set.admin()
                                            .cluster()
                                            .contents(slave.address())
                                            .consumerOffsets()
                                            .containsKey(offsets),
                            () -> "Apache's slave has not copied the offsets");
                }

                first.kill();
                String master =
                        await(
                                        theirController,
                                        it ->
                                                !List.of("", first.address())
                                                        .contains(it.masterAddress()))
                                .masterAddress();
                ApacheBroker last = others.get(others.get(0).address().equals(master) ? 0 : 1);
                ApacheBroker slave = others.get(others.get(0) == last ? 1 : 0);
                set.awaitMaster(master);
                String way = set.run(0, "mqadmin", "migrateCheck");
                assertTrue(way.contains("a controller elects the master"), way);

                slave.stop();
                set.run(0, "mqstore", "verify " + set.word(Takeover.store(slave)));
                await(theirController, it -> it.inSyncReplicas().size() == 1);
                List<String> late = traffic.send(300, 300);
                last.stop();

                String migrate =
                        "migrate -f %s -t %s -bn %s"
                                .formatted(theirController, controller.address(), NAME);
                Map<String, String> changes = Map.of("controllerAddr", controller.address());
                set.startOurs(set.ourFile(first, changes));
                set.startOurs(set.ourFile(slave, changes));
                String refusal = set.run(1, "mqadmin", migrate + " --timeout 3");
                assertTrue(
                        refusal.contains("start the broker on the store of '" + master), refusal);
                OsProcess ours = set.startOurs(set.ourFile(last, changes));
                set.run(0, "mqadmin", migrate);

                SyncStateData.Group now =
                        await(controller.address(), it -> Readiness.isReady(it, 2));
                assertEquals(master, now.masterAddress());
                assertEquals(
                        await(theirController, it -> true).inSyncReplicas().get(0).brokerId(),
                        now.masterBrokerId());
                live.awaitAll();

                ours.kill(); // the members that lacked messages have them now
                set.awaitMaster(
                        await(controller.address(), it -> it.masterEpoch() > now.masterEpoch())
                                .masterAddress());
                live.awaitAll();
                assertEquals(late, traffic.consumeAndCommit("Stopped", late.size()));
                assertEquals(
                        Stream.concat(early.stream(), late.stream()).toList(),
                        traffic.consume(600));
            }
        }
    }

    private ApacheBroker member() {
        return set.member(
                Map.of(
                        "enableControllerMode", "true",
                        "controllerAddr", theirController,
                        "brokerId", "-1",
                        "brokerRole", "SLAVE",
                        "allAckInSyncStateSet", "true",
                        "checkSyncStateSetPeriod", "500",
                        "haMaxTimeSlaveNotCatchup", "8000",
                        "syncBrokerMetadataPeriod", "1000"));
    }

    private SyncStateData.Group await(String controller, Predicate<SyncStateData.Group> wanted) {
        SyncStateData.Group[] seen = {null};
        Deadline.await(
                () -> {
                    seen[0] =
                            set.admin()
                                    .controllers()
                                    .groups(controller, List.of(NAME))
                                    .replicasInfoTable()
                                    .get(NAME);
                    return seen[0] != null && wanted.test(seen[0]);
                },
                () -> controller + " has " + seen[0]);
        return seen[0];
    }
}
