package io.apogeemq.admin.cli;

import static io.apogeemq.admin.cli.CommandLineRun.assertDone;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.Live;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.ToIntFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Live
class ContextTest {
    @TempDir Path folder;

    @Test
    void givesAddressUserAndClusterWhereverItIsNamed() throws IOException {
        try (GuardedBroker broker = new GuardedBroker(folder)) {
            String context = contextOf(broker);
            Map<String, String> stale =
                    Map.of(
                            Context.VARIABLE,
                            "missing",
                            "NAMESRV_ADDR",
                            "no address",
                            "ROCKETMQ_ACCESS_KEY",
                            "other",
                            "ROCKETMQ_SECRET_KEY",
                            "wrong");

            assertDone(CommandLineRun.in(stale, "--context", context, "listUser"));
            assertDone(CommandLineRun.in(stale, "--context=" + context, "listUser"));
            assertDone(
                    CommandLineRun.in(
                            stale, "listUser", "--context", context, "-b", broker.address()));
            assertDone(CommandLineRun.in(Map.of(Context.VARIABLE, context), "listUser"));
            assertEquals(
                    1,
                    CommandLineRun.of("listUser", "--context", context, "-c", "Other").exitCode());
        }
    }

    @Test
    void theCommandOfARemedyNamesTheContext() throws IOException {
        try (GuardedBroker broker = new GuardedBroker(folder)) {
            broker.createOrders();
            broker.done("updateSubGroup -c DefaultCluster -g billing -s false");

            String out =
                    broker.run(
                                    "explainConsumer -g billing --context "
                                            + write("namesrvAddr=" + broker.nameServer()))
                            .out();

            assertTrue(out.contains("mqadmin updateSubGroup --context " + folder + " "), out);
            assertFalse(out.contains(" -n "), out);
        }
    }

    @Test
    void itsControllersDoNotGoWithOtherNameServers() throws IOException {
        String context = write("namesrvAddr=a.invalid:9876", "controllerAddr=a.invalid:9878");

        CommandLineRun run =
                CommandLineRun.of("--context", context, "getSyncStateSet", "-n", "b.invalid:9876");

        assertEquals("getSyncStateSet: missing -a", run.errLines().get(0));
    }

    @Test
    void aMistakeNamesItsLineButQuotesNothing() throws IOException {
        for (String line :
                List.of(
                        "hush",
                        "tlsClientTrustCertPth=hush",
                        "namesrvAddr=hush:1",
                        "controllerAddr=hush")) {
            CommandLineRun run =
                    CommandLineRun.of(
                            "doctor", "--context", write("namesrvAddr=a.invalid:9876", line));

            assertEquals(2, run.exitCode());
            assertTrue(run.err().contains("line 2"), run.err());
            assertFalse(run.err().contains("hush"), run.err());
        }
    }

    @Test
    void anEmptyOrRepeatedOptionChoosesNoCluster() throws IOException {
        String context = write("namesrvAddr=a.invalid:9876");

        assertEquals(2, CommandLineRun.of("--context").exitCode());
        assertEquals(
                2,
                CommandLineRun.in(Map.of(Context.VARIABLE, context), "--context", "", "doctor")
                        .exitCode());
        assertEquals(
                2,
                CommandLineRun.of("--context", context, "doctor", "--context", "other").exitCode());
    }

    @Test
    void aForgottenBrokerDoesNotWidenARiskyChange() throws IOException {
        try (GuardedBroker broker = new GuardedBroker(folder)) {
            String context = " --context " + contextOf(broker);
            for (String line :
                    List.of(
                            "importMetadata -f metadata.json",
                            "deleteSubGroup -g billing -r true",
                            "updateBrokerConfig -k brokerPermission -v 4",
                            "updateBrokerConfig -k externalAddress -v 127.0.0.1:10911",
                            "updateBrokerConfig -k brokerElectionPriority -v 1",
                            "updateBrokerConfig -k brokerRole -v SYNC_MASTER",
                            "standbyPromote --force",
                            "standbyForget")) {
                CommandLineRun run = broker.run(line + context);
                assertEquals(2, run.exitCode(), line);
                assertTrue(run.err().contains("missing"), run::err);
            }
        }
    }

    @Test
    void keepsItsPasswordWhenAnotherClusterGetsANewOne() throws IOException {
        try (var own = new GuardedBroker(folder.resolve("own"));
                var other = new GuardedBroker(folder.resolve("other"))) {
            String context = " --context " + contextOf(own);
            other.done("updateUser -u operator -p elsewhere -b " + other.address() + context);
            own.done("listUser" + context);
        }
    }

    @Test
    void oldBrokersGetOnlyTheirOwnUserAndNoOtherServerGetsThat() throws IOException {
        try (GuardedBroker broker = new GuardedBroker(folder)) {
            String own = Files.readString(Context.read(Path.of(contextOf(broker))).file());
            String named = "oldBrokerAddr=" + broker.address();
            String asOld =
                    own.replace("accessKey", "oldAccessKey").replace("secretKey", "oldSecretKey");
            ToIntFunction<String> listUsers =
                    context ->
                            CommandLineRun.of(
                                            "listUser",
                                            "-b",
                                            broker.address(),
                                            "--context",
                                            context)
                                    .exitCode();

            assertEquals(0, listUsers.applyAsInt(write(asOld, named)));
            assertEquals(1, listUsers.applyAsInt(write(own, named)));
            assertEquals(1, listUsers.applyAsInt(write(asOld, "oldBrokerAddr=a.invalid:10911")));
            assertEquals(2, listUsers.applyAsInt(write(own, named, "oldTls=yes")));
            assertEquals(2, listUsers.applyAsInt(write(own, named, "oldAccessKey=alone")));
        }
    }

    @Test
    void getsThePasswordThatAnAppliedFileSets() throws IOException {
        try (GuardedBroker broker = new GuardedBroker(folder)) {
            String context = " --context " + contextOf(broker);
            Files.writeString(folder.resolve("secret"), "it's \\users #2\\");
            Path file =
                    Files.writeString(
                            folder.resolve("users.yaml"),
                            "users: {operator: {passwordFile: secret}}");

            broker.done("apply -f " + file + context);

            assertEquals(1, broker.run("listUser -c DefaultCluster").exitCode());
            assertEquals("nothing to change", broker.done("apply -f " + file + context).strip());
        }
    }

    private String contextOf(GuardedBroker broker) throws IOException {
        return write(
                "namesrvAddr=" + broker.nameServer(),
                "clusterName=DefaultCluster",
                "accessKey=" + GuardedBroker.ROOT,
                "secretKey=" + GuardedBroker.ROOT_SECRET);
    }

    private String write(String... lines) throws IOException {
        Files.write(folder.resolve(Context.FILE_NAME), List.of(lines));
        return folder.toString();
    }
}
