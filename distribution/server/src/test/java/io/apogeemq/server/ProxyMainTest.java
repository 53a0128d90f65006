package io.apogeemq.server;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.Live;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The options of {@code mqproxy}, and how it reads {@code rmq-proxy.json}. */
@Live
class ProxyMainTest {
    @TempDir Path home;
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();

    @Test
    void readsTheKeysThatHaveAMeaningAndNamesTheOthers() throws IOException {
        Path file =
                write(
                        home,
                        """
                {
                  // as people write it
                  "rocketMQClusterName": "Orders",
                  "grpc_server_port": "18081",
                  "remotingListenPort": 18080,
                  "proxyMode": "cluster",
                  "tlsTestModeEnable": false,
                  "tlsCertPath": "/certs/a #1.pem",
                  "namesrvAddr": null,
                  "useEndpointPortFromRequest": true,
                  "grpcThreadPoolNums": 16,
                  "someList": [1, 2],
                }
                """);

        assertEquals(
                0,
                run(Map.of("NAMESRV_ADDR", "ns:9876"), "-pc", file.toString(), "-p"),
                this::complained);

        assertPrinted(
                "rocketMQClusterName=Orders",
                "grpcServerPort=18081",
                "remotingListenPort=18080",
                "tlsServerCertPath=/certs/a #1.pem",
                "tlsTestModeEnable=false",
                "namesrvAddr=ns:9876");
        for (String ignored :
                List.of("useEndpointPortFromRequest", "grpcThreadPoolNums", "someList")) {
            assertTrue(complained().contains(ignored), complained());
        }
    }

    @Test
    void prefersTheFileOfTheInstallationThatItReplaces() throws IOException {
        write(home, "{\"grpcServerPort\": 1}");
        Path theirs = home.resolve("rocketmq-5.3.2");
        Files.writeString(
                write(theirs, ""), "{\"grpcServerPort\": 2, \"namesrvAddr\": \"file:1\"}", UTF_16);

        assertEquals(
                0,
                run(Map.of("ROCKETMQ_HOME", theirs.toString()), "-n", "option:1", "-p"),
                this::complained);

        assertPrinted("grpcServerPort=2", "namesrvAddr=option:1");
        assertEquals(List.of(theirs), ProxyFile.installationsIn(home).toList());
    }

    @Test
    void theTestModeOfTheFileGeneratesACertificateAndSwitchesNoCheckOff() throws IOException {
        write(home, "{\"tlsTestModeEnable\": true, \"tlsCertPath\": \"/no/such.crt\"}");

        assertEquals(0, run(Map.of(), "-p"));

        assertPrinted("tlsTestModeEnable=", "tlsServerCertPath=");
        assertTrue(complained().contains("/no/such.crt"), complained());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            value = {
                "{}; -pm local -bc /no/such/file; 2; not found",
                "{}; -pc /no/such/file; 2; not found",
                "{}; namesrvAddr=; 6; NAMESRV_ADDR",
                "{\"grpcServerPort\": \"hush; -p; 6; no JSON object",
                "[]; -p; 6; no JSON object",
                "{\"grpcServerPort\": 70000}; -p; 6; 'grpcServerPort'",
                "{\"authenticationEnable\": true}; -p; 6; did you mean 'authenticationEnabled'",
                "{\"authenticationEnabled\": \"perhaps\"}; -p; 6; 'authenticationEnabled'",
                "{\"enableACL\": true}; -pm cluster; 6; innerClientAuthenticationCredentials",
                "{\"innerClientAuthenticationCredentials\": \"hush\"}; -pm cluster; 6; on one line"
            })
    void saysWhatIsWrongAndShowsNoSecret(String json, String words, int exit, String complaint)
            throws IOException {
        write(home, json);

        assertEquals(
                exit,
                run(Map.of("NAMESRV_ADDR", "127.0.0.1:9876"), words.split(" ")),
                this::complained);

        assertTrue(complained().contains(complaint), complained());
        assertFalse(complained().contains("hush"), complained());
    }

    @ParameterizedTest
    @CsvSource({"grpcServerPort, remotingListenPort", "remotingListenPort, grpcServerPort"})
    void saysWhichPortIsTaken(String takenKey, String freeKey) throws IOException {
        write(
                home,
                "{\"enableACL\": true, \"innerClientAuthenticationCredentials\": {\"accessKey\": \"servers\", \"secretKey\": \"hush-servers\"}}");
        try (var taken = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
            int exit =
                    run(
                            Map.of(),
                            "-n",
                            "127.0.0.1:9876",
                            "bindAddress=127.0.0.1",
                            "metricsExporterType=DISABLE",
                            takenKey + '=' + taken.getLocalPort(),
                            freeKey + "=0");

            assertEquals(4, exit, this::complained);
            assertTrue(complained().contains("set " + takenKey), complained());
        }
    }

    private static Path write(Path installation, String json) throws IOException {
        return Files.writeString(
                Files.createDirectories(installation.resolve("conf")).resolve("rmq-proxy.json"),
                json);
    }

    private int run(Map<String, String> environment, String... args) {
        return new ServerMain(
                        home,
                        environment,
                        new PrintStream(out, true, UTF_8),
                        new PrintStream(err, true, UTF_8))
                .exitCode(new ProxyMain(), args);
    }

    private void assertPrinted(String... lines) {
        List<String> printed = out.toString(UTF_8).lines().toList();
        assertEquals(
                List.of(),
                Stream.of(lines).filter(it -> !printed.contains(it)).toList(),
                printed::toString);
    }

    private String complained() {
        return err.toString(UTF_8);
    }
}
