package io.apogeemq.server;

import io.apogeemq.common.access.Credentials;
import io.apogeemq.common.config.ConfigResolver;
import io.apogeemq.common.config.ConfigValues;
import io.apogeemq.monitoring.MonitoringPort;
import io.apogeemq.remoting.access.AccessConfig;
import io.apogeemq.remoting.access.AccessKeys;
import io.apogeemq.remoting.access.ClientAddresses;
import io.apogeemq.remoting.server.Health;
import io.apogeemq.remoting.transport.EventLoops;
import java.nio.file.Path;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.commons.cli.CommandLine;
import org.apache.commons.cli.Options;
import org.apache.commons.cli.ParseException;

/** Runs the gRPC gateway as a process of its own, with the command line of RocketMQ's proxy. */
public final class ProxyMain implements ServerProgram {
    private static final String USAGE =
            """
            usage: mqproxy [options] [key=value ...]
              -n,  --namesrvAddr LIST       name servers: host:port;host:port (default: NAMESRV_ADDR)
              -pc, --proxyConfigPath FILE   settings, as JSON (default: conf/rmq-proxy.json)
              -pm, --proxyMode MODE         cluster (default), or local: as mqbroker --enable-proxy
              -bc, --brokerConfigPath FILE  settings of the broker in the local mode
              -p,  --printConfigItem        print the effective settings and exit
                   --version                print the version and exit
              -h,  --help                   print this and exit
            Precedence: key=value arguments, environment (APOGEE_KEY_NAME), file.
            """;

    /** That of {@code Date.toString()}, with which RocketMQ begins the line. */
    private static final String BOOT_DATE = "EEE MMM dd HH:mm:ss zzz yyyy";

    /** Starts a gateway and waits for a signal to stop it. */
    public static void main(String[] args) throws InterruptedException {
        ServerMain.run(new ProxyMain(), args);
    }

    @Override
    public String usage() {
        return USAGE;
    }

    @Override
    public Options options() {
        return new Options()
                .addOption("n", "namesrvAddr", true, "name servers")
                .addOption("pc", "proxyConfigPath", true, "settings")
                .addOption("pm", "proxyMode", true, "cluster or local")
                .addOption("bc", "brokerConfigPath", true, "settings of the broker")
                .addOption("p", "printConfigItem", false, "print the settings");
    }

    @Override
    public List<String> run(Start start) throws ParseException {
        if (isLocal(start)) {
            return runBroker(start);
        }
        ConfigValues values = settings(start, start.warnings()::add);
        values.notice().ifPresent(start.warnings()::add);
        List<String> lines = new ArrayList<>();
        if (start.line().hasOption("p")) {
            values.settings().forEach(it -> lines.add(it.key().name() + '=' + it.shownText()));
            lines.addAll(StartWarnings.withoutEffect(values));
            return lines;
        }
        if (values.addresses(ProxyKeys.NAMESRV_ADDR).isEmpty()) {
            throw values.refusal(
                    ProxyKeys.NAMESRV_ADDR, "name the name servers with -n or NAMESRV_ADDR");
        }
        Credentials credentials = AccessConfig.innerCredentials(values).orElse(Credentials.NONE);
        boolean authorizes =
                values.bool(AccessKeys.AUTHORIZATION_ENABLED) || values.bool(ProxyKeys.ENABLE_ACL);
        boolean authenticates = authorizes || values.bool(AccessKeys.AUTHENTICATION_ENABLED);
        if (authenticates && credentials.equals(Credentials.NONE)) {
            throw values.refusal(
                    AccessKeys.INNER_CREDENTIALS,
                    "with access control, it must be the same as on the brokers, which check the clients");
        }

        EventLoops loops =
                TlsStart.ioThreads(
                        start,
                        // Without a store, no core needs to stay free.
                        BrokerMain.ioThreadCount(
                                values, Runtime.getRuntime().availableProcessors() + 1),
                        values,
                        () -> settings(start, shownAtTheStart -> {}));
        MonitoringPort monitoring = start.parts().add(new MonitoringPort(loops, "loading gRPC"));
        monitoring.open(values, ProxyKeys.METRICS_PORT);
        OwnNames.IN_DNS.await(values, start.parts());
        List<String> nameServers = values.addresses(ProxyKeys.NAMESRV_ADDR);
        lines.addAll(
                GrpcStart.startAlone(
                        start.parts(),
                        values,
                        () -> 0,
                        () -> nameServers,
                        credentials,
                        authenticates,
                        authorizes,
                        loops,
                        () -> monitoring.awaitBalancers(start.parts().hurried()),
                        metrics -> monitoring.watch(() -> Health.ready("serving gRPC"), metrics),
                        Optional.empty()));
        start.parts().add(monitoring::beginStop);
        if (!authenticates) {
            lines.addAll(
                    ServerProgram.accessLine(
                            values,
                            "unless the brokers have access control, "
                                    + ClientAddresses.of(values).summary()));
        }
        lines.add(bootLine());
        return lines;
    }

    private static boolean isLocal(Start start) {
        return start.line().getOptionValue("pm", "").equalsIgnoreCase("local")
                || resolver(start, shownLater -> {})
                                .resolve()
                                .enumOf(ProxyKeys.MODE, ProxyKeys.Mode.class)
                        == ProxyKeys.Mode.LOCAL;
    }

    private static List<String> runBroker(Start start) throws ParseException {
        CommandLine given = start.line();
        List<String> args = new ArrayList<>(List.of("--enable-proxy"));
        namedFile(start).ifPresent(file -> args.addAll(List.of("-pc", file.toString())));
        if (given.hasOption("bc")) {
            args.addAll(List.of("-c", given.getOptionValue("bc")));
        }
        if (given.hasOption("n")) {
            args.addAll(List.of("-n", given.getOptionValue("n")));
        }
        if (given.hasOption("p")) {
            args.add("-p");
        }
        args.addAll(given.getArgList());

        BrokerMain broker = new BrokerMain();
        List<String> lines =
                new ArrayList<>(broker.run(start.with(ServerMain.parse(broker, args))));
        if (!given.hasOption("p")) {
            lines.add(bootLine());
        }
        return lines;
    }

    private static String bootLine() {
        return DateTimeFormatter.ofPattern(BOOT_DATE, Locale.US)
                        .format(ZonedDateTime.now(ZoneId.systemDefault()))
                + " rocketmq-proxy startup successfully";
    }

    private static Optional<Path> namedFile(Start start) {
        return ProxyFile.named(start).or(start::configFile);
    }

    private static ConfigValues settings(Start start, Consumer<String> warn) {
        return start.withNameServers(() -> resolver(start, warn), ProxyKeys.NAMESRV_ADDR);
    }

    private static ConfigResolver resolver(Start start, Consumer<String> warn) {
        ConfigResolver resolver = ProxyKeys.SCHEMA.resolver();
        namedFile(start)
                .or(() -> ProxyFile.find(start))
                .ifPresent(file -> resolver.file(file.toString(), ProxyFile.settings(file, warn)));
        if (start.line().hasOption("pm")) {
            resolver.option("-pm", ProxyKeys.MODE, start.line().getOptionValue("pm"));
        }
        return resolver.environment(start.environment()).words(start.line().getArgList());
    }
}
