package io.apogeemq.server;

import io.apogeemq.remoting.server.TestPorts;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.commons.cli.ParseException;

/** Runs the programs of servers in this process, with their data in one folder. */
final class Programs implements AutoCloseable {
    final int nameServerPort = TestPorts.next();
    final int brokerPort = TestPorts.next();

    private final Path home;
    private final Parts parts = new Parts();

    Programs(Path home) {
        this.home = home;
    }

    /** Each of these returns the lines of the start. */
    List<String> standalone(Map<String, String> environment, String... more) {
        List<String> words = ofBroker(more);
        words.addAll(0, List.of("--noGrpc", "--noConsole", "-n", "" + nameServerPort));
        return run(new StandaloneMain(), environment, words);
    }

    List<String> broker(String... more) {
        return run(new BrokerMain(), Map.of(), ofBroker(more));
    }

    List<String> nameServer(String... more) {
        List<String> words = new ArrayList<>(List.of(more));
        words.add("listenPort=" + nameServerPort);
        words.add("metricsPromExporterPort=0");
        words.add("kvConfigPath=" + home.resolve("namesrv/kvConfig.json"));
        return run(new NamesrvMain(), Map.of(), words);
    }

    private List<String> ofBroker(String... more) {
        List<String> words = new ArrayList<>(List.of(more));
        words.addAll(
                List.of(
                        "brokerName=broker-a",
                        "brokerIP1=127.0.0.1",
                        "brokerIP2=127.0.0.1",
                        "listenPort=" + brokerPort,
                        "metricsPromExporterPort=0",
                        "storePathRootDir=" + home.resolve("store"),
                        "mappedFileSizeCommitLog=16MiB"));
        return words;
    }

    private List<String> run(
            ServerProgram program, Map<String, String> environment, List<String> words) {
        try {
            return program.run(
                    new ServerProgram.Start(
                            ServerMain.parse(program, words),
                            home,
                            environment,
                            parts,
                            new StartWarnings()));
        } catch (ParseException e) {
            throw new AssertionError(e);
        }
    }

    @Override
    public void close() {
        parts.hurried().complete(null);
        parts.close();
    }
}
