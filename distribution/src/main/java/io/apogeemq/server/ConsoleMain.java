package io.apogeemq.server;

import io.apogeemq.admin.cli.Arguments;
import io.apogeemq.admin.cli.ClusterConflict;
import io.apogeemq.admin.cli.Context;
import io.apogeemq.admin.operations.UsageProblem;
import io.apogeemq.client.error.ClientConfigException;
import io.apogeemq.common.config.ConfigKey;
import io.apogeemq.common.config.ConfigResolver;
import io.apogeemq.common.config.ConfigSchema;
import io.apogeemq.console.Console;
import io.apogeemq.console.ConsoleConfig;
import io.apogeemq.remoting.access.AccessKeys;
import io.apogeemq.remoting.access.ClientAddresses;
import io.apogeemq.remoting.transport.EventLoops;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.commons.cli.CommandLine;
import org.apache.commons.cli.Options;
import org.apache.commons.cli.ParseException;

/** Serves the web console of any cluster. */
public final class ConsoleMain implements ServerProgram {
    private static final ConfigKey CLIENTS = AccessKeys.CLIENT_ADDRESSES;
    private static final String USAGE =
            """
            usage: mqconsole -n HOST:9876 [options]
              -n, --namesrvAddr LIST   the NameServers, as host:port;host:port (default: NAMESRV_ADDR)
                  --context FOLDER     takes the NameServers and the CA from there (default:
                                       APOGEE_CONTEXT); visitors still sign in as themselves
                  --port PORT          port of the console (default 8280; 0: any free port)
                  --bind ADDRESS       its address (default 127.0.0.1); on any but loopback it is
                                       read-only, and shows no content of messages, unless the
                                       brokers have access control
                  --hosts NAME,NAME    host names under which browsers reach it, besides localhost
                  --clientAddresses LIST  who may visit a cluster without access control, besides
                                       this machine and private networks
                  --readOnly           refuse changes also on loopback
                  --version            print the version and exit
              -h, --help               print this and exit
            """;

    /** Starts the console and waits for a signal to stop it. */
    public static void main(String[] args) throws InterruptedException {
        ServerMain.run(new ConsoleMain(), args);
    }

    @Override
    public String usage() {
        return USAGE;
    }

    @Override
    public Options options() {
        return ConsoleOptions.ALONE.addTo(
                new Options()
                        .addOption("n", "namesrvAddr", true, "the NameServers")
                        .addOption(null, CLIENTS.name(), true, "further visitors")
                        .addOption(null, Context.OPTION, true, "the context"));
    }

    @Override
    public List<String> run(Start start) throws ParseException {
        CommandLine line = start.line();
        if (!line.getArgList().isEmpty() || start.configFile().isPresent()) {
            throw new ParseException("mqconsole has no settings other than its options");
        }
        Map<String, String> environment = withContext(start);
        String nameServers = line.getOptionValue("n", environment.getOrDefault("NAMESRV_ADDR", ""));
        if (nameServers.isBlank()) {
            throw new ParseException(
                    "name the NameServers with --context or -n, or in NAMESRV_ADDR");
        }
        ConsoleConfig config =
                ConsoleOptions.ALONE
                        .read(line, ConsoleConfig.DEFAULT_PORT)
                        .serving(clients(start))
                        .withTls(TlsStart.checkedSettings(environment, start.warnings()::add));
        Console console =
                ConsoleOptions.ALONE.start(
                        start, config, nameServers, EventLoops.budgetOfThisProcess());
        try {
            console.wake();
        } catch (ClientConfigException e) {
            start.parts().close();
            throw new ParseException(e.getMessage());
        }
        return List.of(ConsoleOptions.line(console));
    }

    private static ClientAddresses clients(Start start) {
        ConfigResolver settings =
                ConfigSchema.builder()
                        .add(AccessKeys.ofClientAddresses())
                        .build()
                        .resolver()
                        .environment(start.environment());
        if (start.line().hasOption(CLIENTS.name())) {
            settings.option("--" + CLIENTS, CLIENTS, start.line().getOptionValue(CLIENTS.name()));
        }
        return ClientAddresses.of(settings.resolve());
    }

    private static Map<String, String> withContext(Start start) throws ParseException {
        Optional<String> option = Optional.ofNullable(start.line().getOptionValue(Context.OPTION));
        try {
            ClusterConflict.find(new Arguments(start.line()), start.environment())
                    .ifPresent(it -> start.warnings().add(it.warning()));
            return Context.find(option, start.environment())
                    .map(it -> it.over(start.environment()))
                    .orElse(start.environment());
        } catch (UsageProblem e) {
            throw new ParseException(e.getMessage());
        }
    }
}
