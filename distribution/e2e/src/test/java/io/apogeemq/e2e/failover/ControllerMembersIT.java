package io.apogeemq.e2e.failover;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.admin.cli.CommandLineRun;
import io.apogeemq.client.connection.ClientConnections;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.Host;
import io.apogeemq.e2e.Install;
import io.apogeemq.e2e.Nightly;
import io.apogeemq.e2e.ServerProcess;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.controller.ApplyBrokerIdRequestHeader;
import io.apogeemq.remoting.server.TestPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Controllers as real processes, added and removed with mqadmin. */
@Nightly
class ControllerMembersIT {
    private static final String JAVA_OPTIONS = "-XX:TieredStopAtLevel=1";

    private final Path folder = Install.folderFor(ControllerMembersIT.class);
    private final List<Integer> ports =
            List.of(TestPorts.next(), TestPorts.next(), TestPorts.next());
    private final List<ServerProcess> started = new ArrayList<>();

    @AfterEach
    void stopAll() {
        started.forEach(ServerProcess::close);
    }

    @Test
    void oneControllerBecomesThreeAndOneAgainWithItsState() throws Exception {
        ServerProcess first = start(0, 1);
        assertEquals(ResponseCode.SUCCESS, claimBrokerId(first, "owner"));
        assertSettingsChange(first);
        ServerProcess second = start(1, 3);
        ServerProcess third = start(2, 3);

        change(first, "addController -i n1 -p " + second.address(), 2);
        change(first, "addController -i n2 -p " + third.address(), 3);
        first.kill();
        first.start(); // its settings list only itself
        change(third, "removeController -i n0", 2);
        assertEquals(0, first.process().awaitExit(Deadline.LONG));
        change(third, "removeController -i n1", 1);
        assertEquals(0, second.process().awaitExit(Deadline.LONG));

        assertEquals(ResponseCode.CONTROLLER_BROKER_ID_INVALID, claimBrokerId(third, "another"));
        assertEquals(ResponseCode.SUCCESS, claimBrokerId(third, "owner"));

        // A removed controller returns empty. It exits when Ratis stops: here, at the next term.
        Files.move(second.folder().resolve("store"), second.folder().resolve("removed"));
        second.start();
        change(third, "addController -i n1 -p " + second.address(), 2);
        deleteOpenSegment(second);
        third.kill();
        third.start();
        assertEquals(3, second.process().awaitExit(Deadline.LONG));
        assertTrue(second.process().err().toString().contains("can't go on"));
    }

    private static void assertSettingsChange(ServerProcess controller) {
        CommandLineRun update =
                mqadmin(controller, "updateControllerConfig -k enableElectUncleanMaster -v true");
        assertEquals(0, update.exitCode(), update.err());
        String shown = mqadmin(controller, "getControllerConfig").out();
        assertTrue(shown.matches("(?s).*enableElectUncleanMaster += +true.*"), shown);
    }

    private ServerProcess start(int number, int listed) {
        List<String> peers = new ArrayList<>();
        for (int i = 0; i < listed; i++) {
            peers.add("n" + i + "-127.0.0.1:" + ports.get(i));
        }
        String id = "n" + number;
        ServerProcess controller =
                ServerProcess.controller(
                        Host.LOCAL,
                        Install.shared(),
                        folder.resolve(id),
                        id,
                        ports.get(number),
                        String.join(";", peers),
                        JAVA_OPTIONS);
        started.add(controller);
        return controller;
    }

    /** Repeats the command while leaders change, until the group has so many members. */
    private static void change(ServerProcess controller, String command, int members) {
        await().atMost(Deadline.LONG)
                .untilAsserted(
                        () -> {
                            CommandLineRun run = mqadmin(controller, command);
                            CommandLineRun shown =
                                    run.err().contains("is none of")
                                            ? mqadmin(controller, "getControllerMetaData")
                                            : run;
                            assertEquals(
                                    members,
                                    shown.outLines().stream()
                                            .filter(it -> it.startsWith("#Peer"))
                                            .count(),
                                    run.toString());
                        });
    }

    private static CommandLineRun mqadmin(ServerProcess controller, String command) {
        return CommandLineRun.in(Map.of(), (command + " -a " + controller.address()).split(" "));
    }

    /** The response code, once this controller leads. */
    private static int claimBrokerId(ServerProcess controller, String checkCode) {
        var header = new ApplyBrokerIdRequestHeader("cluster", "group", 1, checkCode);
        try (ClientConnections client =
                ClientConnections.builder().nameServers(controller.address()).build()) {
            return await().atMost(Deadline.LONG)
                    .until(
                            () -> {
                                var request =
                                        RemotingCommand.request(
                                                RequestCode.CONTROLLER_APPLY_BROKER_ID, header);
                                RemotingCommand response =
                                        client.call(controller.address(), request, Deadline.LONG)
                                                .get();
                                try {
                                    return response.code();
                                } finally {
                                    response.release();
                                }
                            },
                            code -> code != ResponseCode.CONTROLLER_NOT_LEADER);
        }
    }

    private static void deleteOpenSegment(ServerProcess controller) throws IOException {
        try (Stream<Path> files = Files.walk(controller.folder().resolve("store"), 3)) {
            Files.delete(
                    files.filter(file -> file.toString().contains("log_inprogress"))
                            .findFirst()
                            .orElseThrow());
        }
    }
}
