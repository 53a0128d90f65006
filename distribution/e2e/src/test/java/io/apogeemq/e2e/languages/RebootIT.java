package io.apogeemq.e2e.languages;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.admin.cli.CommandLineRun;
import io.apogeemq.common.GateOnly;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.Install;
import io.apogeemq.e2e.OurServers;
import io.apogeemq.e2e.Peer;
import io.apogeemq.e2e.PeerProcess;
import io.apogeemq.e2e.ServerProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** A broker and the applications with Apache's clients restart together, so no former member returns. */
@GateOnly
class RebootIT {
    private static final String SCENARIO = "instance";

    /** It takes 7 s, and waiting for the former members would take 35. The rest is for busy machines. */
    private static final Duration LIMIT = Duration.ofSeconds(25);

    private static final List<RealClient> OTHERS = List.of(RealClient.GO, RealClient.PYTHON_CPP);

    private final Path folder = Install.folderFor(RebootIT.class);
    private final List<Applications> started = new ArrayList<>();

    @Test
    void newMembersConsumeWithinSeconds() {
        OTHERS.forEach(RealClient::install);
        try (var servers = OurServers.start(Install.shared(), folder, Map.of())) {
            CommandLineRun.in(
                            Map.of("NAMESRV_ADDR", servers.nameServers()),
                            "updateTopic",
                            "-b",
                            servers.broker().address(),
                            "-t",
                            "orders")
                    .assertSucceeded();
            var running = new Applications(servers, "first");
            running.consume();
            running = reboot(servers, running, ServerProcess::stop, "afterStop");
            reboot(servers, running, ServerProcess::kill, "afterKill");
        } finally {
            started.forEach(Applications::kill);
        }
    }

    private Applications reboot(
            OurServers servers, Applications running, Consumer<ServerProcess> end, String name) {
        var next = new Applications(servers, name);
        next.awaitWarm();
        end.accept(servers.broker());
        running.kill();
        servers.broker().start();
        assertSoon(next.consume());
        return next;
    }

    private static void assertSoon(Map<String, Duration> waits) {
        System.out.println("from the broker's start to the first message: " + waits);
        assertTrue(
                waits.values().stream().allMatch(it -> it.compareTo(LIMIT) < 0), waits::toString);
    }

    /** One member of each group. The JVMs warm up in other groups, so that their start does not count. */
    private final class Applications {
        private final String name;
        private final String settings;
        private final Map<Peer, PeerProcess> witnesses = new TreeMap<>();
        private final List<ClientProcess> others = new ArrayList<>();

        Applications(OurServers servers, String name) {
            this.name = name;
            started.add(this);
            settings = "nameServers=" + servers.nameServers() + " topic=orders";
            for (Peer peer : List.of(Peer.ROCKETMQ_4, Peer.ROCKETMQ_5)) {
                witnesses.put(
                        peer,
                        PeerProcess.start(
                                peer, folder.resolve(name + peer), servers.nameServers()));
            }
            witnesses.forEach(
                    (peer, witness) -> {
                        witness.begin(SCENARIO);
                        witness.say(name + peer + " orders *");
                    });
        }

        void awaitWarm() {
            for (PeerProcess witness : witnesses.values()) {
                Deadline.await(() -> !witness.notes(SCENARIO).isEmpty(), witness::toString);
            }
        }

        /** Starts the members, and returns how long each group has waited for a message. */
        Map<String, Duration> consume() {
            long begin = System.nanoTime();
            Map<String, BooleanSupplier> hasMessage = new TreeMap<>();
            witnesses.forEach(
                    (peer, witness) -> {
                        for (String group :
                                List.of(peer + "push", peer + "lite", peer + "orderly")) {
                            witness.say(group + " orders *");
                            hasMessage.put(
                                    group,
                                    () ->
                                            witness.notes(SCENARIO).stream()
                                                    .anyMatch(it -> it.contains(group + ' ')));
                        }
                    });
            for (RealClient client : OTHERS) {
                ClientProcess member = launch(client, "consume", " group=" + client);
                hasMessage.put(client.name(), () -> !member.keys("consumed").isEmpty());
            }
            launch(RealClient.GO, "produce", " group=sender pauseMillis=200");

            Map<String, Duration> waits = new TreeMap<>();
            Deadline.await(
                    Duration.ofMillis(200),
                    () -> {
                        hasMessage.forEach(
                                (group, has) -> {
                                    if (has.getAsBoolean()) {
                                        waits.putIfAbsent(
                                                group, Duration.ofNanos(System.nanoTime() - begin));
                                    }
                                });
                        return waits.size() == hasMessage.size();
                    },
                    () -> "only these groups got a message: " + waits);
            return waits;
        }

        private ClientProcess launch(RealClient client, String scenario, String more) {
            ClientProcess process =
                    client.launch(folder.resolve(name), scenario, settings + more, Map.of());
            others.add(process);
            return process;
        }

        void kill() {
            witnesses.values().forEach(PeerProcess::close);
            others.forEach(ClientProcess::close);
        }
    }
}
