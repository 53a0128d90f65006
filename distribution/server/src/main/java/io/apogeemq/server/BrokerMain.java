package io.apogeemq.server;

import io.apogeemq.broker.BrokerConfig;
import io.apogeemq.broker.BrokerServer;
import io.apogeemq.broker.access.UserSources;
import io.apogeemq.broker.config.BrokerConfigKeys;
import io.apogeemq.broker.config.GrpcKeys;
import io.apogeemq.broker.config.MetricsKeys;
import io.apogeemq.broker.config.ReplicationKeys;
import io.apogeemq.common.config.ConfigKey;
import io.apogeemq.common.config.ConfigSetting;
import io.apogeemq.common.config.ConfigValues;
import io.apogeemq.monitoring.MonitoringPort;
import io.apogeemq.remoting.access.AccessConfig;
import io.apogeemq.remoting.transport.EventLoops;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.apache.commons.cli.CommandLine;
import org.apache.commons.cli.Option;
import org.apache.commons.cli.Options;
import org.apache.commons.cli.ParseException;
import org.slf4j.LoggerFactory;

/** Runs a broker as a process. */
public final class BrokerMain implements ServerProgram {

    /** Why a broker is not ready while it is created, which may take minutes after a crash. */
    static final String STARTING = "opening and recovering the store";

    private static final int MAX_IO_THREADS = 64;

    private static final Set<ConfigKey> IMPORTANT =
            Set.of(
                    BrokerConfigKeys.BROKER_CLUSTER_NAME,
                    BrokerConfigKeys.BROKER_NAME,
                    BrokerConfigKeys.BROKER_ID,
                    BrokerConfigKeys.BROKER_ROLE,
                    BrokerConfigKeys.NAMESRV_ADDR,
                    BrokerConfigKeys.BROKER_IP1,
                    BrokerConfigKeys.BROKER_IP2,
                    BrokerConfigKeys.LISTEN_PORT,
                    BrokerConfigKeys.AUTO_CREATE_TOPIC_ENABLE,
                    BrokerConfigKeys.AUTO_CREATE_SUBSCRIPTION_GROUP,
                    BrokerConfigKeys.STORE_PATH_ROOT_DIR,
                    BrokerConfigKeys.STORE_PATH_COMMIT_LOG,
                    BrokerConfigKeys.FLUSH_DISK_TYPE,
                    BrokerConfigKeys.MAX_MESSAGE_SIZE);

    private static final String USAGE =
            """
            usage: mqbroker [options] [key=value ...]
              -c, --configFile FILE        settings, as lines key=value (default: conf/broker.conf)
              -n, --namesrvAddr LIST       name servers: host:port;host:port
                  --enable-proxy           also serve gRPC clients, on grpcServerPort (default 8081)
              -pc, --proxyConfigPath FILE  with it: JSON with that port (default: conf/rmq-proxy.json)
              -p, --printConfigItem        print the effective settings and exit
              -m, --printImportantConfig   print the most important settings and exit
                  --explain                with -p or -m: also print source and meaning of each value
                  --version                print the version and exit
              -h, --help                   print this and exit
            Precedence: key=value arguments, environment (APOGEE_KEY_NAME), file.
            """;

    /** Starts a broker and waits for a signal to stop it. */
    public static void main(String[] args) throws InterruptedException {
        ServerMain.run(new BrokerMain(), args);
    }

    @Override
    public String usage() {
        return USAGE;
    }

    @Override
    public Options options() {
        return new Options()
                .addOption("n", "namesrvAddr", true, "name servers")
                .addOption("p", "printConfigItem", false, "print the settings")
                .addOption("m", "printImportantConfig", false, "print the important settings")
                .addOption(null, "explain", false, "print them with their sources")
                .addOption(null, "enable-proxy", false, "serve gRPC clients")
                .addOption("pc", "proxyConfigPath", true, "settings of the gateway")
                .addOption("pm", "proxyMode", true, "local");
    }

    @Override
    public List<String> run(Start start) throws ParseException {
        boolean enablesProxy = start.line().hasOption("enable-proxy");
        if (!enablesProxy && meansPrintAndFile(start.line())) {
            return run(start.with(apart(start.line())));
        }
        if (!enablesProxy && (start.line().hasOption("pc") || start.line().hasOption("pm"))) {
            throw new ParseException(
                    "-pc or -pm needs --enable-proxy; to print settings, give -p apart");
        }
        if (!start.line().getOptionValue("pm", "local").equalsIgnoreCase("local")) {
            throw new ParseException(
                    "-pm must be local; for a gateway without a broker, run mqproxy");
        }
        LocalProxy proxy = enablesProxy ? LocalProxy.read(start) : LocalProxy.WITHOUT_FILE;
        ConfigValues values = proxy.brokerSettings(start);
        Path stateDir =
                new DataPlaces(start, values, start.brokerFile())
                        .ofSeparateServer(List.of(ServerData.STORE));
        start.warnings().checkBroker(values);
        BrokerConfig config = BrokerConfig.of(values, Optional.of(start.brokerFile()), stateDir);
        if (start.line().hasOption("p") || start.line().hasOption("m")) {
            return settings(
                    config,
                    values,
                    !start.line().hasOption("p"),
                    start.line().hasOption("explain"));
        }
        if (enablesProxy || GrpcKeys.hasPort(values)) {
            proxy.requireAccessControl(values);
            ProxyFile.check(start, values, enablesProxy && !start.line().hasOption("pc"));
        }
        values.notice().ifPresent(LoggerFactory.getLogger(BrokerMain.class)::warn);
        EventLoops loops = start.parts().add(ioThreads(values, start.warnings()::add));
        TlsStart.rehearse(loops, () -> checked(start, stateDir, proxy.brokerSettings(start)));
        MonitoringPort monitoring = start.parts().add(new MonitoringPort(loops, STARTING));
        monitoring.open(values, MetricsKeys.PORT);
        OwnNames.IN_DNS.await(values, start.parts());
        BrokerServer server = start.parts().add(new BrokerServer(config, loops));
        server.start();
        monitoring.watch(server::health, server.metrics()::collect);
        List<String> lines = new ArrayList<>(List.of(bootLine(config, server)));
        if (enablesProxy || GrpcKeys.hasPort(values)) {
            GrpcStart.start(
                            start.parts(),
                            server,
                            loops,
                            enablesProxy,
                            () -> monitoring.awaitBalancers(start.parts().hurried()),
                            monitoring::add,
                            start.warnings()::add)
                    .ifPresent(lines::add);
        }
        CompletableFuture<Void> hurried = start.parts().hurried();
        start.parts()
                .add(
                        () -> { // first of all in a stop
                            monitoring.beginStop();
                            server.handOver(hurried);
                            server.stay(hurried);
                        });
        lines.addAll(ServerProgram.accessLine(values, AccessConfig.of(values).summary()));
        return lines;
    }

    /** Without a proxy, {@code -pc broker.conf} is short for {@code -p -c broker.conf}. */
    private static boolean meansPrintAndFile(CommandLine line) {
        return line.hasOption("pc")
                && !line.hasOption("c")
                && !line.getOptionValue("pc").endsWith(".json");
    }

    private CommandLine apart(CommandLine joined) throws ParseException {
        List<String> args = new ArrayList<>(joined.getArgList());
        for (Option option : joined.getOptions()) {
            boolean isJoined = "pc".equals(option.getOpt());
            args.addAll(isJoined ? List.of("-p", "-c") : List.of("--" + option.getLongOpt()));
            args.addAll(option.getValuesList());
        }
        return ServerMain.parse(this, args);
    }

    /** Throws what a start would throw for these settings, and for the files of users that they name. */
    static ConfigValues checked(Start start, Path stateDir, ConfigValues values) {
        UserSources.check(
                BrokerConfig.of(values, Optional.of(start.brokerFile()), stateDir).values());
        return values;
    }

    /** The effective settings as {@code key=value}, including derived defaults. */
    private static List<String> settings(
            BrokerConfig config, ConfigValues given, boolean onlyImportant, boolean isExplained) {
        List<String> lines = new ArrayList<>();
        List<ConfigSetting> inForce = config.values().settings();
        for (int i = 0; i < inForce.size(); i++) {
            ConfigSetting setting = inForce.get(i);
            if (!onlyImportant || IMPORTANT.contains(setting.key())) {
                String source = given.settings().get(i).source();
                lines.add(
                        line(setting, given)
                                + (isExplained
                                        ? "  # " + source + ": " + setting.key().meaning()
                                        : ""));
            }
        }
        if (!onlyImportant) {
            lines.addAll(StartWarnings.withoutEffect(given));
        }
        return lines;
    }

    /** A printout may become a config file, so a default that no value stands for is a comment. */
    private static String line(ConfigSetting setting, ConfigValues given) {
        if (setting.key().equals(BrokerConfigKeys.FLUSH_DISK_TYPE) && setting.isDefault()) {
            return "# flushDiskType is not set, so a master flushes before it answers";
        }
        return setting.key().equals(ReplicationKeys.MIN_IN_SYNC_REPLICAS)
                        && setting.isDefault()
                        && given.bool(ReplicationKeys.ENABLE_CONTROLLER_MODE)
                ? "# " + setting.key().name() + " is 2 in a set of three or more, and otherwise 1"
                : setting.key().name() + '=' + setting.shownText();
    }

    /** The io threads of a broker. */
    static EventLoops ioThreads(ConfigValues values, Consumer<String> warn) {
        return TlsStart.ioThreads(
                ioThreadCount(values, Runtime.getRuntime().availableProcessors()),
                values.enumOf(BrokerConfigKeys.IO_TRANSPORT, EventLoops.Transport.class),
                values,
                warn);
    }

    /**
     * One core is left to the dispatch, the flush and the kernel. Threads that compete for cores are
     * suspended while they hold the append lock, and each finds less work when it wakes up.
     */
    static int ioThreadCount(ConfigValues values, int cores) {
        int given = values.intOf(BrokerConfigKeys.IO_THREADS);
        return given > 0 ? given : Math.max(1, Math.min(MAX_IO_THREADS, cores - 1));
    }

    /** The line that scripts wait for. */
    static String bootLine(BrokerConfig config, BrokerServer server) {
        List<String> nameServers = config.registration().nameServers();
        return "The broker["
                + config.identity().brokerName()
                + ", "
                + server.address()
                + "] boot success. serializeType=JSON"
                + (nameServers.isEmpty()
                        ? ""
                        : " and name server is " + String.join(";", nameServers));
    }
}
