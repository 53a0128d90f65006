package io.apogeemq.server;

import io.apogeemq.monitoring.MonitoringPort;
import io.apogeemq.namesrv.NamesrvConfig;
import io.apogeemq.namesrv.NamesrvServer;
import io.apogeemq.remoting.transport.EventLoops;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.apache.commons.cli.Options;

/** Runs a NameServer as a process. */
public final class NamesrvMain implements ServerProgram {
    private static final int MAX_IO_THREADS = 4;

    private static final String USAGE =
            """
            usage: mqnamesrv [options] [key=value ...]
              -c, --configFile FILE    settings, as lines key=value (default: conf/namesrv.conf)
              -n, --namesrvAddr LIST   ignored
              -p, --printConfigItem    print the effective settings and exit
                  --explain            with -p: also print source and meaning of each value
                  --version            print the version and exit
              -h, --help               print this and exit
            Precedence: key=value arguments, environment (APOGEE_KEY_NAME), file.
            """;

    /** Starts a NameServer and waits for a signal to stop it. */
    public static void main(String[] args) throws InterruptedException {
        ServerMain.run(new NamesrvMain(), args);
    }

    @Override
    public String usage() {
        return USAGE;
    }

    @Override
    public Options options() {
        return new Options()
                .addOption("n", "namesrvAddr", true, "not used")
                .addOption("p", "printConfigItem", false, "print the settings")
                .addOption(null, "explain", false, "print them with their sources");
    }

    @Override
    public List<String> run(Start start) {
        Path stateDir = stateDir(start);
        Supplier<NamesrvConfig> reading =
                () ->
                        NamesrvConfig.resolve(
                                start.home(),
                                stateDir,
                                start.configFile(),
                                start.environment(),
                                start.line().getArgList());
        NamesrvConfig config = reading.get();
        start.warnings().check(config.values());
        List<String> lines = new ArrayList<>();
        if (start.line().hasOption("p")) {
            if (start.line().hasOption("explain")) {
                lines.addAll(config.explained());
            } else {
                config.effective().forEach((key, value) -> lines.add(key + '=' + value));
            }
            lines.addAll(StartWarnings.withoutEffect(config.values()));
            return lines;
        }
        // A single thread can handle the route requests of a large cluster.
        int halfOfTheCores = Runtime.getRuntime().availableProcessors() / 2;
        int ioThreads = Math.max(1, Math.min(MAX_IO_THREADS, halfOfTheCores));
        EventLoops loops =
                TlsStart.ioThreads(start, ioThreads, config.values(), () -> reading.get().values());
        MonitoringPort monitoring = start.parts().add(new MonitoringPort(loops, "starting"));
        monitoring.open(config.values(), NamesrvConfig.METRICS_PORT);
        OwnNames.IN_DNS.await(config.values(), start.parts());
        NamesrvServer server = start.parts().add(new NamesrvServer(config, loops));
        server.start();
        monitoring.watch(server::health, server::collectMetrics);
        start.parts().endWith(server.failure());
        start.configFile().ifPresent(file -> lines.add("load config properties file OK, " + file));
        lines.add(bootLine(config.server().bindAddress(), server));
        if (config.hasController()) {
            lines.add("The ControllerManager boot success. serializeType=JSON");
        }
        lines.addAll(ServerProgram.accessLine(config.values(), config.accessSummary()));
        return lines;
    }

    private static Path stateDir(Start start) {
        NamesrvConfig config =
                NamesrvConfig.resolve(
                        start.home(),
                        start.configFile(),
                        start.environment(),
                        start.line().getArgList());
        List<ServerData> kept = new ArrayList<>(List.of(ServerData.KEY_VALUES));
        if (config.hasController()) {
            kept.add(ServerData.CONTROLLER);
        }
        if (start.configFile().isEmpty()) {
            kept.add(ServerData.SAVED_SETTINGS);
        }
        Path file = start.configFile().orElse(start.home().resolve("conf").resolve("namesrv.conf"));
        return new DataPlaces(start, config.values(), file).ofSeparateServer(kept);
    }

    /** The line that scripts wait for. */
    static String bootLine(String bindAddress, NamesrvServer server) {
        return "The Name Server boot success. serializeType=JSON, address "
                + bindAddress
                + ':'
                + server.port();
    }
}
