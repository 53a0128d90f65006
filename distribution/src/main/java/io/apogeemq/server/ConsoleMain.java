package io.apogeemq.server;

import io.apogeemq.client.error.ClientConfigException;
import io.apogeemq.console.Console;
import io.apogeemq.console.ConsoleConfig;
import io.apogeemq.remoting.transport.EventLoops;
import java.util.List;
import org.apache.commons.cli.CommandLine;
import org.apache.commons.cli.Options;
import org.apache.commons.cli.ParseException;

/** Serves the web console of any cluster. */
public final class ConsoleMain implements ServerProgram {
    private static final String USAGE =
            """
            usage: mqconsole -n HOST:9876 [options]
              -n, --namesrvAddr LIST   the NameServers, as host:port;host:port (default: NAMESRV_ADDR)
                  --port PORT          port of the console (default 8280; 0: any free port)
                  --bind ADDRESS       its address (default 127.0.0.1); on any but loopback it is
                                       read-only, and shows no content of messages, unless the
                                       brokers have access control
                  --hosts NAME,NAME    host names under which browsers reach it, besides localhost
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
                new Options().addOption("n", "namesrvAddr", true, "the NameServers"));
    }

    @Override
    public List<String> run(Start start) throws ParseException {
        CommandLine line = start.line();
        if (!line.getArgList().isEmpty() || start.configFile().isPresent()) {
            throw new ParseException("mqconsole has no settings other than its options");
        }
        String nameServers =
                line.getOptionValue("n", start.environment().getOrDefault("NAMESRV_ADDR", ""));
        if (nameServers.isBlank()) {
            throw new ParseException("name the NameServers with -n, or in NAMESRV_ADDR");
        }
        ConsoleConfig config =
                ConsoleOptions.ALONE
                        .read(line, ConsoleConfig.DEFAULT_PORT)
                        .withTls(
                                TlsStart.checkedSettings(
                                        start.environment(), start.warnings()::add));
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
}
