package io.apogeemq.admin.cli;

import java.util.Map;
import java.util.Optional;

/**
 * The cluster that a command line means, by its options, its context and the environment.
 *
 * @param nameServers empty if none is named
 * @param environment with what the context says
 * @param typed the command line without the defaults of the context
 */
record Destination(
        Arguments typed,
        Optional<Context> context,
        String nameServers,
        Map<String, String> environment) {
    static final String NAME_SERVERS = "NAMESRV_ADDR";

    static Destination of(Arguments arguments, Map<String, String> environment) {
        Optional<Context> context = Context.find(arguments.text(Context.OPTION), environment);
        Map<String, String> merged = context.map(it -> it.over(environment)).orElse(environment);
        String usual = merged.getOrDefault(NAME_SERVERS, "").trim();
        return new Destination(
                arguments, context, arguments.text("namesrvAddr").orElse(usual), merged);
    }

    /** Other NameServers may mean another cluster, so the context's name and controllers don't go with them. */
    Optional<String> defaultOf(Command command, String longName) {
        return context.filter(it -> it.nameServers().equals(nameServers))
                .filter(it -> takesDefaults(command))
                .flatMap(it -> it.defaultOf(longName));
    }

    static boolean takesDefaults(Command command) {
        return !command.isOffline() && !command.needsNamedTarget();
    }

    /** Leaves out the environment, which may have secrets. */
    @Override
    public String toString() {
        return nameServers;
    }
}
