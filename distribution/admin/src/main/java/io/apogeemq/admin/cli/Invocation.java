package io.apogeemq.admin.cli;

import static java.util.Objects.requireNonNull;

import io.apogeemq.admin.cluster.Asked;
import io.apogeemq.admin.cluster.Fanout;
import io.apogeemq.admin.operations.JobContext;
import io.apogeemq.admin.operations.UsageProblem;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.connection.ClientConnections;
import io.apogeemq.common.access.Credentials;
import io.apogeemq.node.Plan;
import io.apogeemq.remoting.json.JsonBody;
import io.apogeemq.remoting.json.JsonOut;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.inspect.NodeState;
import io.apogeemq.remoting.tls.ClientTls;
import java.io.PrintStream;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * One run of a command: its options, its cluster and its output.
 *
 * <p>Only results go to standard output: text, or with {@code --output json} one JSON object on one
 * line. Warnings go to standard error.
 *
 * <p>Threads: confined to the main thread.
 */
public final class Invocation implements JobContext, AutoCloseable {
    static final String NO_NAME_SERVER =
            "no NameServer address; "
                    + ConnectionAdvice.ADD_CONTEXT
                    + " or -n host:9876, or set APOGEE_CONTEXT or NAMESRV_ADDR";
    private static final String OLD_CONTEXT =
            "The nodes have changed, so this command uses namesrvAddr=%s. Put that into '%s'.";

    private static final long MIN_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long MAX_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** Long enough for the election after a master was killed. */
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private final Arguments arguments;
    private final Destination destination;
    private final Identity identity;
    private final Map<String, String> environment;
    private final boolean isJson;
    private final PrintStream out;
    private final PrintStream err;
    private volatile String nameServers; // io threads read it
    private AdminClient admin; // null until first used
    private Fanout fanout = new Fanout();
    private Supplier<List<String>> newSets = List::of;
    private ByteStreams streams;
    private int exitCode;

    Invocation(
            Arguments arguments,
            Destination destination,
            Identity identity,
            Map<String, String> environment,
            boolean isJson,
            PrintStream out,
            PrintStream err) {
        this.arguments = requireNonNull(arguments, "arguments");
        this.destination = requireNonNull(destination, "destination");
        this.nameServers = destination.nameServers();
        this.identity = requireNonNull(identity, "identity");
        this.environment = environment;
        this.isJson = isJson;
        this.out = requireNonNull(out, "out");
        this.err = requireNonNull(err, "err");
        this.streams = new ByteStreams(System.in, out);
    }

    public Arguments arguments() {
        return arguments;
    }

    /** Whether an option is on the command line itself, and not a default of the context. */
    public boolean isTyped(String longName) {
        return destination.typed().has(longName);
    }

    public Map<String, String> environment() {
        return environment;
    }

    /** Whether the output is JSON. */
    public boolean isJson() {
        return isJson;
    }

    /** Addresses of the NameServers, {@code host:port;host:port}. */
    public String nameServers() {
        if (destination.nameServers().isEmpty()) {
            throw new UsageProblem(NO_NAME_SERVER);
        }
        return nameServers;
    }

    /** A copy of a context may be older than the plan of the nodes. A change must then reach the present NameServers. */
    void followNodes() {
        Context own = context().orElse(null);
        planOfContext()
                .filter(it -> !Set.copyOf(it.goal().nodes()).equals(Set.copyOf(own.nodes())))
                .ifPresent(
                        it -> {
                            nameServers = it.goal().nameServers();
                            warn(OLD_CONTEXT.formatted(nameServers, own.file()));
                        });
    }

    /** Those of {@code --controllerAddress}. The controllers of a context may have moved to other nodes. */
    public String controllers() {
        String named = arguments.require("controllerAddress");
        return isTyped("controllerAddress")
                ? named
                : planOfContext().map(it -> it.now().controllers()).orElse(named);
    }

    /** Empty unless the command goes to the nodes of its context, and those have recorded a plan. */
    private Optional<Plan> planOfContext() {
        Context own = context().filter(it -> it.controllers().isPresent()).orElse(null);
        if (own == null || !own.nameServers().equals(nameServers)) {
            return Optional.empty();
        }
        var inspections = Asked.inspections(admin());
        Asked<NodeState> node = Asked.of(nameServers, inspections::anyNode);
        node = node.isSilent() ? Asked.of(nameServers, inspections::anyNode) : node; // a cold start
        return Plan.newestOf(node.answer().stream().toList())
                .filter(it -> it.isRecorded() && own.nodes().stream().allMatch(it::knows));
    }

    /** The context that the option or the variable names. */
    public Optional<Context> context() {
        return destination.context();
    }

    /**
     * The cluster's client, created on first use. A command line that names the address of a broker or
     * controller needs no NameServer until the command asks one; a command that does so after a change
     * calls {@link #nameServers()} first.
     */
    @Override
    public AdminClient admin() {
        if (admin == null) {
            Optional<String> server =
                    destination.nameServers().isEmpty() ? namedServer() : Optional.empty();
            Consumer<ClientConnections.Builder> following =
                    it -> secure(it.changingNameServers(this::nameServers));
            admin =
                    server.map(address -> AdminClient.direct(address, this::secure))
                            .orElseGet(() -> AdminClient.connect(nameServers(), following))
                            .waiting(PATIENCE, this::warn);
        }
        return admin;
    }

    /** Another client of the NameServers, which signs as somebody else. The caller closes it. */
    public AdminClient adminAs(Credentials other) {
        return AdminClient.connect(
                nameServers(),
                connections -> {
                    secure(connections);
                    connections.credentials(other);
                });
    }

    /** The same run at the cluster of another context. The caller closes it. */
    public Invocation at(Context other) {
        Optional<Context> context = Optional.of(other);
        var there =
                new Destination(
                        destination.typed(), context, other.nameServers(), other.over(environment));
        Identity user = Identity.find(arguments, context, environment);
        return new Invocation(arguments, there, user, environment, isJson, out, err);
    }

    public boolean hasNameServers() {
        return !destination.nameServers().isEmpty();
    }

    /** Makes the command use this client and its clock, and no other thread. */
    void use(AdminClient client) {
        admin = client.waiting(PATIENCE, this::warn);
        fanout = new Fanout(Runnable::run);
    }

    @Override
    public Fanout fanout() {
        return fanout;
    }

    @Override
    public boolean has(String option) {
        return arguments.has(option);
    }

    @Override
    public List<String> names(String option) {
        return arguments.names(option);
    }

    @Override
    public void say(String text) {
        if (isJson) {
            warn(text);
        } else {
            line(text);
        }
    }

    @Override
    public void result(JsonBody json, String summary) {
        answer(json, text -> text.println(summary));
    }

    /** Gives further connections what those of {@link #admin} have. */
    public void secure(ClientConnections.Builder connections) {
        connections.credentials(credentials()).tls(tls());
        context().ifPresent(it -> it.reachOldBrokers(connections));
    }

    /** Whether and how connections are encrypted. */
    public ClientTls tls() {
        return ClientTls.ofProcess(destination.environment());
    }

    /** Who signs the requests. */
    public Credentials credentials() {
        return identity.credentials();
    }

    /** {@code --broker} is an address in some of RocketMQ's commands, and a name in others. */
    private Optional<String> namedServer() {
        Optional<String> server =
                arguments
                        .text("brokerAddr")
                        .or(() -> arguments.text("fromBroker"))
                        .or(() -> arguments.text("controllerAddress"))
                        .or(() -> arguments.text("broker").filter(it -> it.contains(":")));
        if (server.isPresent() && !server.get().contains(":")) {
            throw new UsageProblem("'" + server.get() + "' must be an address, host:port");
        }
        return server;
    }

    /** Standard output, for commands that print progressively. */
    public PrintStream out() {
        return out;
    }

    public ByteStreams streams() {
        return streams;
    }

    void pipeThrough(ByteStreams other) {
        streams = other;
    }

    /** Prints the result as JSON or text. */
    public void answer(JsonBody json, Consumer<PrintStream> text) {
        if (isJson) {
            out.println(WireJson.text(json));
        } else {
            text.accept(out);
        }
        out.flush();
    }

    /** The same for a JSON object, of which {@code members} writes the members. */
    public void answerMembers(Consumer<JsonOut> members, Consumer<PrintStream> text) {
        answer(
                json -> {
                    members.accept(json.beginObject());
                    json.endObject();
                },
                text);
    }

    /** Prints a line of text output; ignored for JSON. */
    @Override
    public void line(String text) {
        if (!isJson) {
            out.println(text);
            out.flush();
        }
    }

    /** The text of a failure, with the advice on how to connect that fits this command line. */
    @Override
    public String withAdvice(String failure) {
        return ConnectionAdvice.reworded(failure, destination) + identity.adviceAfter(failure);
    }

    /** Warns if the failures in a report show that the command line lacks a context. */
    public void adviseContextAfter(String report) {
        ConnectionAdvice.after(report, destination).ifPresent(this::warn);
    }

    /** Prints a warning to standard error. */
    @Override
    public void warn(String text) {
        err.println(text);
    }

    /**
     * Asks a broker for the state of its work until that is done. Warns of the progress every two
     * seconds.
     */
    public <T> T await(Supplier<T> state, Predicate<T> isDone, Function<T, String> progress) {
        long pause = MIN_PAUSE_NANOS;
        while (true) {
            pause(pause);
            T now = state.get();
            if (isDone.test(now)) {
                return now;
            }
            if (pause == MAX_PAUSE_NANOS) {
                warn(progress.apply(now));
            }
            pause = Math.min(MAX_PAUSE_NANOS, pause * 2);
        }
    }

    /** Sets the exit code of a command that did its work, and whose result scripts branch on. */
    public void exitWith(int code) {
        exitCode = code;
    }

    /** Sets what finds the replica sets that were added since the command has counted them. */
    void findNewSetsBy(Supplier<List<String>> recount) {
        newSets = recount;
    }

    List<String> newSets() {
        return newSets.get();
    }

    int exitCode() {
        return exitCode;
    }

    @Override
    public void close() {
        if (admin != null) {
            admin.close();
        }
    }
}
