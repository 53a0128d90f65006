package io.apogeemq.e2e.diagnosis;

import static io.apogeemq.e2e.diagnosis.Patient.assertSays;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.admin.diagnosis.finding.Fact;
import io.apogeemq.admin.diagnosis.finding.Finding;
import io.apogeemq.admin.diagnosis.finding.Kind;
import io.apogeemq.admin.diagnosis.finding.Verdict;
import io.apogeemq.client.admin.Inspections;
import io.apogeemq.common.GateOnly;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.Peer;
import io.apogeemq.e2e.PeerProcess;
import io.apogeemq.e2e.replication.BrokerGroup;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The findings that depend on what members do and say, with Apache's consumers of both releases. */
@GateOnly
class ApacheMembersIT {
    private static final String SCENARIO = "members";

    @TempDir Path directory;

    @Test
    void explainsGroupsOfApachesConsumers() {
        try (BrokerGroup servers = new BrokerGroup(directory);
                Patient patient = new Patient(servers.nameServers())) {
            servers.start("a", "brokerIP1=localhost");
            patient.createTopic("Wide", 4);
            patient.createTopic("Poisoned", 1);
            patient.createTopic("Ordered", 1);
            patient.send("Wide", 20);
            String id = patient.send("Poisoned", "poison").messageIds().get(0);
            patient.send("Poisoned", 3);
            try (PeerProcess five = start(Peer.ROCKETMQ_5, servers)) {
                try (PeerProcess four = start(Peer.ROCKETMQ_4, servers)) {
                    join(four, "4", "paid");
                    join(five, "5", "paid||sent");
                    four.say("ordered Ordered * orderly v4");
                    four.awaitNote(SCENARIO, "ordered");

                    assertSays(patient.found("twins", Kind.DUPLICATE_CLIENT_ID), "@twin");
                    assertSays(
                            patient.found("camps", Kind.DIFFERENT_SUBSCRIPTIONS),
                            "'paid' by",
                            "@v4",
                            "'paid || sent' by",
                            "@v5");
                    for (String release : List.of("4", "5")) {
                        Finding hanging = patient.found("hanging" + release, Kind.BLOCKED_QUEUE);
                        assertSays(hanging, "@v" + release + " has not finished", "offset 0 ");
                        assertEquals(new Fact.Text(id), hanging.facts().get("msgId"));
                        assertSays(
                                patient.found("failing" + release, Kind.BLOCKED_QUEUE),
                                "@v" + release + " holds the lock",
                                "offset 0 ");
                    }
                    assertEquals(Verdict.HEALTHY, patient.explained("fine").verdict());
                    for (String release : List.of("4", "5")) {
                        patient.operate("updateSubGroup -c Cluster -r 2 -g hanging" + release);
                        assertPrints(
                                patient,
                                "hanging" + release,
                                "retried 16 times",
                                "retryMaxTimes of 2 does not count");
                        assertPrints(patient, "failing" + release, "without a limit");
                    }
                    awaitLock(patient);
                }
                // The orderly consumer has been killed with its lock.
                patient.send("Ordered", 2);
                five.say("ordered Ordered * orderly v5");
                assertSays(patient.found("ordered", Kind.QUEUE_LOCKED), "@v4 is not connected");
            }
        }
    }

    private static void assertPrints(Patient patient, String group, String... parts) {
        String printed = patient.run("explainConsumer -g " + group).out();
        assertTrue(Stream.of(parts).allMatch(printed::contains), printed);
    }

    private PeerProcess start(Peer peer, BrokerGroup servers) {
        PeerProcess witness =
                PeerProcess.start(peer, directory.resolve(peer.name()), servers.nameServers());
        witness.begin(SCENARIO);
        return witness;
    }

    private static void join(PeerProcess witness, String release, String tags) {
        witness.say("hanging" + release + " Poisoned * concurrent v" + release);
        witness.say("failing" + release + " Poisoned * orderly v" + release);
        witness.say("twins Wide * concurrent twin");
        witness.say("camps Wide " + tags + " concurrent v" + release);
        witness.say("fine Wide paid concurrent v" + release);
    }

    private static void awaitLock(Patient patient) {
        var inspections = new Inspections(patient.admin().connections(), Deadline.LONG);
        String broker = patient.admin().cluster().masters().get(0).address();
        Deadline.await(
                () ->
                        inspections.group(broker, "ordered").locks().stream()
                                .anyMatch(it -> it.topic().equals("Ordered")),
                () -> "no lock");
    }
}
