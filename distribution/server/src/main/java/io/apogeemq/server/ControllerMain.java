package io.apogeemq.server;

import static io.apogeemq.namesrv.NamesrvConfig.CONTROLLER_METRICS_PORT;
import static io.apogeemq.namesrv.NamesrvConfig.METRICS_PORT;

import io.apogeemq.common.config.ConfigValues;
import io.apogeemq.monitoring.MonitoringPort;
import io.apogeemq.namesrv.NamesrvConfig;
import io.apogeemq.namesrv.NamesrvServer;
import io.apogeemq.namesrv.controller.ControllerServer;
import io.apogeemq.namesrv.metrics.ControllerMetrics;
import io.apogeemq.remoting.transport.EventLoops;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.commons.cli.Options;

/** Runs a controller as a process of its own. */
public final class ControllerMain implements ServerProgram {
    private static final String USAGE =
            """
            usage: mqcontroller [options] [key=value ...]
              -c, --configFile FILE    settings, as lines key=value (default: conf/controller.conf)
              -n, --namesrvAddr LIST   ignored
              -p, --printConfigItem    print the effective settings and exit
                  --version            print the version and exit
              -h, --help               print this and exit
            Precedence: key=value arguments, environment (APOGEE_KEY_NAME), file.
            """;

    /** Starts a controller and waits for a signal to stop it. */
    public static void main(String[] args) throws InterruptedException {
        ServerMain.run(new ControllerMain(), args);
    }

    @Override
    public String usage() {
        return USAGE;
    }

    @Override
    public Options options() {
        return new Options()
                .addOption("n", "namesrvAddr", true, "not used")
                .addOption("p", "printConfigItem", false, "print the settings");
    }

    @Override
    public List<String> run(Start start) {
        Path usual = start.home().resolve("conf").resolve("controller.conf");
        Optional<Path> file = start.configFile().or(() -> Optional.of(usual).filter(Files::exists));
        List<String> words = start.line().getArgList();
        ConfigValues given =
                NamesrvConfig.resolve(start.home(), file, start.environment(), words).values();
        Path stateDir =
                new DataPlaces(start, given, file.orElse(usual))
                        .ofSeparateServer(List.of(ServerData.CONTROLLER));
        Supplier<NamesrvConfig> reading =
                () ->
                        NamesrvConfig.resolve(
                                start.home(), stateDir, file, start.environment(), words);
        NamesrvConfig config = reading.get();
        start.warnings().check(config.values());
        List<String> lines = new ArrayList<>();
        if (start.line().hasOption("p")) {
            Map<String, String> effective = config.effective();
            if (!config.values().isSet(METRICS_PORT)) {
                effective.put(METRICS_PORT.name(), Integer.toString(CONTROLLER_METRICS_PORT));
            }
            effective.forEach((key, value) -> lines.add(key + '=' + value));
            lines.addAll(StartWarnings.withoutEffect(config.values()));
            return lines;
        }
        EventLoops loops =
                TlsStart.ioThreads(start, 1, config.values(), () -> reading.get().values());
        MonitoringPort monitoring =
                start.parts().add(new MonitoringPort(loops, "reading the Raft log"));
        monitoring.open(config.values(), METRICS_PORT, CONTROLLER_METRICS_PORT);
        OwnNames.IN_DNS.await(config.values(), start.parts());
        ControllerServer server = start.parts().add(NamesrvServer.controllerAlone(config, loops));
        server.start();
        monitoring.watch(
                server::health,
                out -> ControllerMetrics.collect(server, config.metricsLabels(), out));
        start.parts().endWith(server.ended());
        start.configFile().ifPresent(path -> lines.add("load config properties file OK, " + path));
        lines.add("The Controller Server boot success. serializeType=JSON");
        lines.addAll(ServerProgram.accessLine(config.values(), config.accessSummary()));
        return lines;
    }
}
