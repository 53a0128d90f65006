package io.apogeemq.server;

import io.apogeemq.namesrv.NamesrvConfig;
import io.apogeemq.namesrv.NamesrvServer;
import io.apogeemq.namesrv.controller.ControllerServer;
import io.apogeemq.remoting.transport.EventLoops;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.commons.cli.Options;

/** Runs a controller as a process of its own. */
public final class ControllerMain implements ServerProgram {
    private static final String USAGE =
            """
            usage: mqcontroller [options] [key=value ...]
              -c, --configFile FILE    settings, as lines key=value (default: conf/controller.conf)
              -n, --namesrvAddr LIST   ignored
              -p, --printConfigItem    print the effective settings and exit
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
        NamesrvConfig config =
                NamesrvConfig.resolve(
                        start.home(), file, start.environment(), start.line().getArgList());
        start.warnings().check(config.values());
        List<String> lines = new ArrayList<>();
        if (start.line().hasOption("p")) {
            config.effective().forEach((key, value) -> lines.add(key + '=' + value));
            lines.addAll(StartWarnings.withoutEffect(config.values()));
            return lines;
        }
        EventLoops loops = start.parts().add(new EventLoops("io", 1, EventLoops.Transport.AUTO));
        ControllerServer server = start.parts().add(NamesrvServer.controllerAlone(config, loops));
        server.start();
        start.parts().endWith(server.ended());
        start.configFile().ifPresent(path -> lines.add("load config properties file OK, " + path));
        lines.add("The Controller Server boot success. serializeType=JSON");
        return lines;
    }
}
