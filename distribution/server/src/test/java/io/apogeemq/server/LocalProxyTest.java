package io.apogeemq.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.Live;
import io.apogeemq.common.config.ConfigException;
import io.apogeemq.remoting.server.TestPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.commons.cli.CommandLine;
import org.apache.commons.cli.DefaultParser;
import org.apache.commons.cli.ParseException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The command lines with which RocketMQ starts a broker and its proxy in one process. */
@Live
class LocalProxyTest {
    @TempDir Path home;
    private final StartWarnings warnings = new StartWarnings();

    @BeforeEach
    void writeBrokerFile() throws IOException {
        Files.createDirectories(home.resolve("conf"));
        Files.write(
                home.resolve("b.conf"),
                List.of(
                        "brokerName=from-file",
                        "bindAddress=127.0.0.1",
                        "brokerIP1=127.0.0.1",
                        "brokerIP2=127.0.0.1",
                        "listenPort=0",
                        "metricsExporterType=DISABLE",
                        "mappedFileSizeCommitLog=16m"));
    }

    @ParameterizedTest
    @CsvSource({
        "p.json, mqbroker -c b.conf --enable-proxy -pc p.json",
        "p.json, mqproxy -bc b.conf -pc p.json",
        "conf/rmq-proxy.json, mqproxy -pm local -bc b.conf",
        "conf/rmq-proxy.json, mqbroker -c b.conf --enable-proxy"
    })
    void startsABrokerWithItsGatewayOnThePortOfTheFile(String file, String command)
            throws Exception {
        int port = TestPorts.next();
        Files.writeString(
                home.resolve(file), "{\"proxyMode\": \"local\", \"grpcServerPort\": " + port + "}");

        List<String> printed = run(command);

        assertTrue(printed.get(0).startsWith("The broker[from-file"), printed::toString);
        assertEquals("gRPC endpoint: 127.0.0.1:" + port, printed.get(1));
    }

    @Test
    void withoutAProxyTheOptionsPAndCCanBeJoined() throws Exception {
        assertEquals(
                run("mqbroker -p -c b.conf -n localhost:3 --explain regionId=east"),
                run("mqbroker -pc b.conf -n localhost:3 --explain regionId=east"));
    }

    @Test
    void prefersTheBrokersSettingsAndNamesWhatItIgnores() throws Exception {
        Files.writeString(
                home.resolve("p.json"),
                "{\"grpcServerPort\": 1, \"namesrvAddr\": \"127.0.0.1:3\", \"remotingListenPort\": 4}");

        List<String> printed = run("mqproxy -pm LOCAL -bc b.conf -pc p.json -p grpcServerPort=2");

        assertTrue(
                printed.containsAll(List.of("grpcServerPort=2", "namesrvAddr=127.0.0.1:3")),
                printed::toString);
        assertTrue(warnings.lines().toString().contains("remotingListenPort"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            value = {
                "\"authentication_enabled\": true; set authenticationEnabled=true",
                "\"enableACL\": true; set authorizationEnabled=true",
                "\"grpcServerPort\" 8081; p.json:3"
            })
    void refusesAFileThatItCannotHonour(String member, String complaint) throws IOException {
        Files.writeString(
                home.resolve("p.json"),
                "{\r\n\"proxyName\": \"订单订单订单订单订单订单\",\r\n" + member + "\r\n}\r\n");

        for (String command : List.of("mqbroker --enable-proxy -c", "mqproxy -pm local -bc")) {
            var refusal =
                    assertThrows(ConfigException.class, () -> run(command + " b.conf -pc p.json"));
            assertTrue(refusal.getMessage().contains(complaint), refusal::getMessage);
        }
    }

    private List<String> run(String command) throws ParseException {
        ServerProgram program = command.startsWith("mqproxy") ? new ProxyMain() : new BrokerMain();
        String[] args =
                Stream.of(command.split(" "))
                        .skip(1)
                        .map(word -> word.contains(".") ? home.resolve(word).toString() : word)
                        .toArray(String[]::new);
        CommandLine line = new DefaultParser().parse(ServerMain.options(program), args);
        try (Parts parts = new Parts()) {
            return program.run(new ServerProgram.Start(line, home, Map.of(), parts, warnings));
        }
    }
}
