package io.apogeemq.server;

import io.apogeemq.admin.operations.metadata.ApplyFile;
import io.apogeemq.broker.BrokerServer;
import io.apogeemq.broker.config.BrokerConfigKeys;
import io.apogeemq.broker.config.GrpcKeys;
import io.apogeemq.broker.config.MetricsKeys;
import io.apogeemq.common.config.ConfigResolver;
import io.apogeemq.common.config.ConfigValues;
import io.apogeemq.console.ConsoleConfig;
import io.apogeemq.remoting.access.AccessConfig;
import io.apogeemq.remoting.access.AccessKeys;
import io.apogeemq.remoting.transport.EventLoops;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.apache.commons.cli.CommandLine;
import org.apache.commons.cli.Options;
import org.apache.commons.cli.ParseException;
import org.slf4j.LoggerFactory;

/** Runs a NameServer and a Broker in one process. */
public final class StandaloneMain implements ServerProgram {

    static final int DEFAULT_NAME_SERVER_PORT = 9876;
    private static final int MAX_PORT = 65_535;

    private static final String USAGE =
            """
            usage: mqstandalone [options] [key=value ...]
              -c, --configFile FILE    settings of the broker, as lines key=value
                                       (default: conf/broker.conf)
              -n, --namesrvPort PORT   port of the name server (default 9876; 0: any free port)
                  --externalPort PORT  its port for clients in another network, which get the
                                       broker's externalAddress (default: none)
                  --apply FILE         create the topics, groups and users of a YAML file, as mqadmin apply does
                  --ports auto         use any free ports; the start lines show them
                  --consolePort PORT   port of the web console (default 8280; 0: any free port)
                  --consoleBind ADDR   its address (default 127.0.0.1); on any but loopback it is
                                       read-only, and shows no content of messages, unless the
                                       broker has access control
                  --consoleHosts LIST  host names under which browsers reach it, besides localhost
                  --consoleReadOnly    it refuses changes also on loopback
                  --noConsole          start no console
                  --noGrpc             serve no gRPC clients (default: on grpcServerPort, 8081)
                  --version            print the version and exit
              -h, --help               print this and exit
            Precedence of broker settings: key=value arguments, environment (APOGEE_KEY_NAME), file.
            """;

    /** Starts both servers and waits for a signal to stop them. */
    public static void main(String[] args) throws InterruptedException {
        ServerMain.run(new StandaloneMain(), args);
    }

    @Override
    public String usage() {
        return USAGE;
    }

    @Override
    public Options options() {
        return ConsoleOptions.EMBEDDED
                .addTo(new Options())
                .addOption(null, "noConsole", false, "start no console")
                .addOption(null, "noGrpc", false, "serve no gRPC clients")
                .addOption("n", "namesrvPort", true, "port of the name server")
                .addOption(null, "externalPort", true, "its port for external clients")
                .addOption(null, "apply", true, "topics, groups and users")
                .addOption(null, "ports", true, "auto: free ports");
    }

    @Override
    public List<String> run(Start start) throws ParseException {
        CommandLine line = start.line();
        boolean anyPorts = line.hasOption("ports");
        if (anyPorts && !line.getOptionValue("ports").equals("auto")) {
            throw new ParseException("--ports '" + line.getOptionValue("ports") + "' must be auto");
        }
        int nameServerPort =
                anyPorts
                        ? 0
                        : ServerProgram.number(
                                line, "namesrvPort", DEFAULT_NAME_SERVER_PORT, 0, MAX_PORT);
        int externalPort = ServerProgram.number(line, "externalPort", 0, 0, MAX_PORT);
        ConsoleConfig console =
                ConsoleOptions.EMBEDDED.read(line, anyPorts ? 0 : ConsoleConfig.DEFAULT_PORT);
        ConfigValues values = settings(start, anyPorts);
        values.notice().ifPresent(LoggerFactory.getLogger(StandaloneMain.class)::warn);
        Path stateDir = new DataPlaces(start, values, start.brokerFile()).ofStandalone();
        start.warnings().checkBroker(values);
        if (!line.hasOption("noGrpc")) {
            ProxyFile.check(start, values, false);
        }
        OwnNames.IN_DNS.await(values, start.parts());
        var preparation = preparation(start);
        StandaloneServer server =
                start.parts()
                        .add(
                                StandaloneServer.startMonitored(
                                        stateDir,
                                        nameServerPort,
                                        externalPort,
                                        values,
                                        Optional.of(start.brokerFile()),
                                        start.warnings()::add,
                                        preparation));
        server.rehearse(() -> BrokerMain.checked(start, stateDir, settings(start, anyPorts)));
        List<String> lines = new ArrayList<>();
        start.configFile().ifPresent(path -> lines.add("load config properties file OK, " + path));
        lines.addAll(server.bootLines());
        if (anyPorts) {
            server.metricsLine().ifPresent(lines::add);
        }
        if (!line.hasOption("noConsole")) {
            String nameServer = server.nameServerAddress();
            console =
                    console.withTls(TlsStart.settings(values))
                            .serving(AccessConfig.of(values).clients());
            lines.add(
                    ConsoleOptions.line(
                            ConsoleOptions.EMBEDDED.start(
                                    start, console, nameServer, server.budget())));
        }
        if (!line.hasOption("noGrpc")) { // last, since it prepares itself in the background
            server.startGateway(start.warnings()::add).ifPresent(lines::add);
        }
        lines.addAll(ServerProgram.accessLine(values, AccessConfig.of(values).summary()));
        return lines;
    }

    /** Reads the file of {@code --apply} at once, so that most mistakes show before a port is open. */
    private static BiConsumer<BrokerServer, EventLoops> preparation(Start start) {
        if (!start.line().hasOption("apply")) {
            return (broker, loops) -> {};
        }
        Path path = Path.of(start.line().getOptionValue("apply"));
        var file = new ApplyFile(path, start.environment());
        file.requireNoMistake();
        return (broker, loops) -> {
            int changes = file.applyTo(broker, loops, start.warnings()::add);
            LoggerFactory.getLogger(StandaloneMain.class)
                    .info("file applied file={} changes={}", path, changes);
        };
    }

    private static ConfigValues settings(Start start, boolean anyPorts) {
        ConfigResolver resolver =
                start.brokerSettings()
                        .fallback("mqstandalone", AccessKeys.SERVE_PRIVATE_NETWORKS, "false");
        if (anyPorts) {
            resolver.option("--ports", BrokerConfigKeys.LISTEN_PORT, "0");
            resolver.fallback("--ports", MetricsKeys.PORT, "0");
            resolver.fallback("--ports", GrpcKeys.PORT, "0");
        }
        return resolver.resolve();
    }
}
