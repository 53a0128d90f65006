package io.apogeemq.admin.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.Live;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.admin.VerifyStoreStatus;
import io.apogeemq.remoting.server.ConnectionListener;
import io.apogeemq.remoting.server.ProcessorTable;
import io.apogeemq.remoting.server.RemotingServer;
import io.apogeemq.remoting.server.RequestProcessor;
import io.apogeemq.remoting.server.ServerConfig;
import io.apogeemq.remoting.transport.EventLoops;
import io.apogeemq.server.StandaloneServer;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The command storeVerify against a broker that is at work. */
@Live
class StoreVerifyCommandTest {
    private static final int MESSAGES = 20;
    private static final int RECORDS = MESSAGES + 1; // with the creation of their topic

    @TempDir Path home;
    private StandaloneServer server;

    @BeforeEach
    void startServers() {
        server = CommandServer.start(home);
        run("updateTopic", "-c", "DefaultCluster", "-t", "verified");
        for (int i = 0; i < MESSAGES; i++) {
            CommandLineRun sent = run("sendMessage", "-t", "verified", "-p", "message " + i);
            assertEquals(0, sent.exitCode(), sent.err());
        }
    }

    @AfterEach
    void stopServers() {
        server.close();
    }

    @Test
    void endsIfTheBrokerOpensItsStoreAgainAndForgetsTheVerification() {
        var answers = new AtomicInteger();
        RequestProcessor forgetful =
                (request, reply) -> {
                    int run = answers.incrementAndGet() <= 2 ? 1 : 0;
                    reply.succeedWith(
                            new VerifyStoreStatus(
                                    run, run == 1, false, 0, 0, 0, 0, 0, 0, 0, "", List.of()));
                };
        ProcessorTable requests =
                ProcessorTable.builder().on(RequestCode.VERIFY_STORE, forgetful).build();
        try (var loops = new EventLoops("forgetful", 1, EventLoops.Transport.AUTO);
                var broker =
                        new RemotingServer(
                                ServerConfig.onPort(0), loops, requests, ConnectionListener.NONE)) {
            broker.start();

            CommandLineRun run = run("storeVerify", "-b", "127.0.0.1:" + broker.port());

            assertEquals(1, run.exitCode(), run.out());
            assertTrue(run.out().contains("stopped early: the broker has dropped it"), run.out());
        }
    }

    @Test
    void findsASoundStoreSound() {
        CommandLineRun run = run("storeVerify", "-c", "DefaultCluster");

        assertEquals(0, run.exitCode(), run.err());
        assertTrue(run.outLines().get(0).contains(": complete, started "), run.out());
        assertTrue(run.outLines().get(0).contains(RECORDS + " records in "), run.out());
        assertEquals("no damage found", run.outLines().get(run.outLines().size() - 1));
    }

    @Test
    void showsDamageThatTheDiskDidAndExitsWithOne() throws IOException {
        damageTheThirdMessage();

        CommandLineRun run = run("storeVerify", "-c", "DefaultCluster", "--rate", "100m");

        assertEquals(1, run.exitCode(), run.out());
        assertTrue(run.out().contains("DAMAGE  RECORD_DAMAGED"), run.out());
        assertTrue(run.out().contains("topic 'verified' queue"), run.out());
        assertTrue(run.err().contains("damaged: the store of 127.0.0.1:"), run.err());
        CommandLineRun again = run("storeVerify", "-c", "DefaultCluster", "--status");
        assertEquals(run.out(), again.out());
        CommandLineRun state = run("brokerStatus", "-c", "DefaultCluster");
        assertTrue(state.out().contains("apogee.storeVerifyState"), state.out());
        assertTrue(
                state.outLines().stream()
                        .anyMatch(
                                line ->
                                        line.contains("apogee.storeVerifyDamages")
                                                && !line.endsWith(": 0")),
                state.out());
    }

    @Test
    void answersAsJson() {
        CommandLineRun run = run("storeVerify", "-c", "DefaultCluster", "--output", "json");

        assertEquals(0, run.exitCode(), run.err());
        var brokers =
                WireJson.object(run.out().getBytes(StandardCharsets.UTF_8))
                        .requireObject("brokers");
        assertEquals(1, brokers.size());
        assertTrue(run.out().contains("\"records\":" + RECORDS), run.out());
    }

    @Test
    void showsTheLatestAndStopsOneUnderWay() {
        CommandLineRun none = run("storeVerify", "-c", "DefaultCluster", "--status");
        CommandLineRun stopped = run("storeVerify", "-c", "DefaultCluster", "--stop");
        CommandLineRun wrong = run("storeVerify", "-c", "DefaultCluster", "--rate", "quick");

        assertEquals(0, none.exitCode(), none.err());
        assertTrue(none.out().contains("not verified since the broker started"), none.out());
        assertEquals(0, stopped.exitCode(), stopped.err());
        assertEquals(2, wrong.exitCode());
        assertTrue(wrong.err().contains("must be a size"), wrong.err());
    }

    private void damageTheThirdMessage() throws IOException {
        Path log;
        try (var paths = Files.walk(home)) {
            log =
                    paths.filter(p -> p.endsWith("00000000000000000000"))
                            .filter(p -> p.getParent().endsWith("commitlog"))
                            .findFirst()
                            .orElseThrow();
        }
        try (RandomAccessFile file = new RandomAccessFile(log.toFile(), "rw")) {
            int position = 0;
            for (int i = 0; i < 2; i++) {
                file.seek(position);
                position += file.readInt();
            }
            file.seek(position + 90);
            file.write('#');
        }
    }

    private CommandLineRun run(String... args) {
        return CommandLineRun.at(server, args);
    }
}
