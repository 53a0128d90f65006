package io.apogeemq.e2e.failover;

import static io.apogeemq.common.SkipReasons.NOT_SHOWN;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.file.StandardOpenOption.APPEND;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.abort;

import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.common.access.Credentials;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.Host;
import io.apogeemq.e2e.Install;
import io.apogeemq.e2e.OsProcess;
import io.apogeemq.node.ClusterPlan;
import io.apogeemq.node.NodeFiles;
import io.apogeemq.node.Plan;
import io.apogeemq.node.Replacements;
import io.apogeemq.remoting.tls.ClientTls;
import io.apogeemq.store.file.StoreFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/** The cluster of {@code initCluster}. Confined to the test's thread. */
public final class ThreeNodes implements AutoCloseable {
    public static final String SHARED_NAME = "mq.test";

    /** The questions with which commands begin. */
    private static final Pattern FIRST_REQUEST_FAILED =
            Pattern.compile(
                    ": no (NameServer answered|node answers)|: the leader of the controllers was not answered");

    private static final Pattern ONLY_READS =
            Pattern.compile("(get|list|query|print|show)\\w*|\\w*(List|Status|Route|Progress)");

    private final Path folder;
    private final Host desk;
    private final Map<String, Host> hosts;
    private final List<String> founders;
    private final Map<String, OsProcess> running = new ConcurrentHashMap<>();
    private Install tools;
    private String optionsOfNodes = "";
    private AdminClient admin; // null until it is needed

    /** @param desk where the tools run */
    ThreeNodes(Path folder, Host desk, Map<String, Host> hosts) throws IOException {
        this(folder, desk, hosts, Install.shared());
    }

    /**
     * @param tools the release whose {@code mqadmin} creates and manages the cluster
     * @param options more words for {@code initCluster}
     */
    public ThreeNodes(
            Path folder, Host desk, Map<String, Host> hosts, Install tools, String... options)
            throws IOException {
        this(folder, desk, hosts, hosts.size(), tools, options);
    }

    /**
     * @param hosts by {@code NAME} or {@code NAME@ZONE}
     * @param founders how many of the hosts begin the cluster; the others wait for {@code addNode}
     */
    public ThreeNodes(
            Path folder,
            Host desk,
            Map<String, Host> hosts,
            int founders,
            Install tools,
            String... options)
            throws IOException {
        this.tools = tools;
        this.folder = folder;
        this.desk = desk;
        this.hosts = new TreeMap<>();
        hosts.forEach((typed, host) -> this.hosts.put(typed.replaceFirst("@.*", ""), host));
        this.founders = names().subList(0, founders);
        writeHosts(folder, this.hosts);
        List<String> typed = hosts.keySet().stream().sorted().limit(founders).toList();
        String command = "initCluster --nodes " + String.join(",", typed);
        expectSuccess(run(desk, tools, "mqadmin", command + " " + String.join(" ", options)));
    }

    /**
     * The nodes mq1 to mq3 of the guide, which share {@link #SHARED_NAME}. Programs in any language find
     * those names at the {@link #desk}. The test is not shown without namespaces.
     */
    public static ThreeNodes named(Path folder, Network network) throws IOException {
        network.obstacle().ifPresent(why -> abort(NOT_SHOWN + "no network namespaces: " + why));
        Map<String, Host> hosts = new TreeMap<>();
        Stream.of("mq1", "mq2", "mq3").forEach(it -> hosts.put(it, network.newHost()));
        Path names = folder.resolve("hosts");
        Host desk = knowing(names, network.newHost());
        var nodes =
                new ThreeNodes(folder, desk, hosts, Install.shared(), "--sharedName", SHARED_NAME);
        List<String> shared =
                hosts.values().stream().map(it -> it.ip() + " " + SHARED_NAME).toList();
        Files.write(names, shared, APPEND);
        return nodes;
    }

    /** Only the started process sees the mount. */
    private static Host knowing(Path names, Host host) {
        // gRPC's own resolver would find only one address of the shared name in this file.
        String resolver = "export GRPC_DNS_RESOLVER=native RESOLV_MULTI=on; ";
        String script = resolver + "mount --bind \"$0\" /etc/hosts; exec \"$@\"";
        return new Host(
                host.ip(),
                host.command("unshare", "--mount", "sh", "-ec", script, names.toString()));
    }

    public static void writeHosts(Path folder, Map<String, Host> hosts) throws IOException {
        List<String> lines =
                new ArrayList<>(
                        List.of("127.0.0.1 localhost " + InetAddress.getLocalHost().getHostName()));
        hosts.forEach((name, host) -> lines.add(host.ip() + " " + name));
        Files.write(folder.resolve("hosts"), lines);
    }

    /** Three addresses of the loopback network at the desk. */
    public static Map<String, Host> onLoopback(Host desk) {
        return onLoopback(desk, 3);
    }

    static Map<String, Host> onLoopback(Host desk, int count) {
        return IntStream.rangeClosed(1, count)
                .mapToObj(it -> "127.0.0." + it)
                .collect(Collectors.toMap(ip -> ip, ip -> new Host(ip, desk.launcher())));
    }

    public Path folder() {
        return folder;
    }

    public Host desk() {
        return desk;
    }

    public Path authority() {
        return folder.resolve("cluster/admin/ca.pem");
    }

    public Host host(String node) {
        return hosts.get(node);
    }

    /** The folder that {@code initCluster} has written for it. */
    public Path home(String node) {
        return folder.resolve("cluster").resolve(node);
    }

    /** The newest that a node has. */
    Plan plan() {
        Plan newest = Plan.unrecorded(new ClusterPlan(founders), Replacements.NONE);
        for (String node : names()) {
            try {
                Plan known = Plan.parse(Files.readString(home(node).resolve(NodeFiles.PLAN)));
                newest = known.isNewerThan(newest) ? known : newest;
            } catch (NoSuchFileException notYet) {
                // It has not joined.
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        return newest;
    }

    /** For nodes that the test's own JVM can reach. That JVM does not know their names. */
    public ControllersView controllers() {
        if (admin == null) {
            admin =
                    AdminClient.connect(
                            ipAddresses(ClusterPlan.NAME_SERVER_PORT),
                            it -> it.credentials(administrator()).tls(ClientTls.unverified()));
        }
        return new ControllersView(this, admin);
    }

    public List<String> names() {
        return List.copyOf(hosts.keySet());
    }

    public String addresses(int port) {
        return names().stream().map(it -> it + ":" + port).collect(Collectors.joining(";"));
    }

    /** The SDK takes several endpoints only in this form. */
    public String ipAddresses(int port) {
        return hosts.values().stream().map(it -> it.address(port)).collect(Collectors.joining(";"));
    }

    public Credentials administrator() {
        Properties context = new Properties();
        try (var file = Files.newBufferedReader(folder.resolve("cluster/admin/context.conf"))) {
            context.load(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return new Credentials(context.getProperty("accessKey"), context.getProperty("secretKey"));
    }

    /** Stands in for DNS. */
    public String hostsOption() {
        return hostsOption(folder);
    }

    private static String hostsOption(Path folder) {
        return "-Djdk.net.hosts.file=" + folder.resolve("hosts");
    }

    /** Those that {@code initCluster} prints. */
    public List<String> optionsOfApachesClient() {
        return optionsOfApachesClient(folder);
    }

    static List<String> optionsOfApachesClient(Path folder) {
        return optionsOfApachesClient(
                folder.resolve("hosts"), folder.resolve("cluster/admin/ca.pem"));
    }

    public static List<String> optionsOfApachesClient(Path hostsFile, Path authority) {
        return List.of(
                "-Djdk.net.hosts.file=" + hostsFile,
                "-Dtls.enable=true",
                "-Dtls.client.trustCertPath=" + authority,
                "-Dtls.client.authServer=true",
                "-Dtls.test.mode.enable=false",
                "-Dio.netty.handler.ssl.defaultEndpointVerificationAlgorithm=NONE");
    }

    /** Adds settings of brokers to each {@code node.conf}. */
    public void configure(Map<String, String> settings) throws IOException {
        for (String node : founders) {
            configure(node, settings);
        }
    }

    public void configure(String node, Map<String, String> settings) throws IOException {
        List<String> lines = settings.entrySet().stream().map(Object::toString).toList();
        Files.write(folder.resolve("cluster/" + node + "/node.conf"), lines, APPEND);
    }

    /** Nodes that start from now on have these options of the JVM, and as many io threads as they choose. */
    void runWithDefaultsAnd(String javaOptions) {
        optionsOfNodes = javaOptions;
    }

    public void start(String node) {
        start(node, Install.shared());
    }

    public void start(String node, Install release) {
        running.put(node, run(hosts.get(node), release, "mqnode", "cluster/" + node));
    }

    /** Returns when it runs. */
    public void boot(String node, Install release) {
        start(node, release);
        awaitBoot(node);
    }

    public void awaitBoot(String node) {
        process(node).awaitStart(it -> it.contains("boot success"), "that it runs");
    }

    /** For its next start. DNS stays as it is until {@link #updateDns}. */
    public void moveTo(String node, Host host) {
        hosts.put(node, host);
    }

    public void updateDns() throws IOException {
        writeHosts(folder, hosts);
    }

    public void useToolsOf(Install release) {
        tools = release;
    }

    public OsProcess process(String node) {
        return running.get(node);
    }

    /** Safe for any thread. */
    public List<OsProcess> processesBut(String node) {
        return running.keySet().stream().filter(it -> !it.equals(node)).map(running::get).toList();
    }

    /** How often a broker of the node has become the master, by its log. */
    long termsAsMaster(String node) {
        return logLines(node, "this broker is the master now").size();
    }

    /** Those of all nodes that have this text. */
    public List<String> logLines(String text) {
        return names().stream().flatMap(it -> logLines(it, text).stream()).toList();
    }

    public List<String> logLines(String node, String text) {
        Path log = home(node).resolve("logs/node.log");
        try (Stream<String> lines =
                Files.exists(log) ? Files.lines(log, ISO_8859_1) : Stream.empty()) {
            return lines.filter(it -> it.contains(text)).toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    boolean doesEachLeadOneSet() {
        String brokers = mqadmin("clusterList").replaceAll("\\s+", " ");
        List<ClusterPlan.ReplicaSet> sets = new ClusterPlan(names()).sets();
        return sets.stream()
                .map(set -> set.brokerName() + " 0 " + set.address(set.preferredNode()))
                .allMatch(brokers::contains);
    }

    /** Waits until the node leads. Polling with {@code mqadmin} would take the cores from the hand-over. */
    void bringBack(String node) {
        long terms = termsAsMaster(node);
        start(node);
        Awaitility.await(node + " leads again")
                .atMost(Duration.ofMinutes(10))
                .pollInSameThread()
                .pollInterval(Duration.ofMillis(500))
                .until(() -> termsAsMaster(node) > terms);
    }

    void awaitWhole() {
        mqadmin("checkNodes --wait 240");
        Deadline.await(this::doesEachLeadOneSet, () -> mqadmin("clusterList"));
    }

    public void stop(String node) {
        process(node).terminate();
        expectSuccess(process(node));
    }

    /** Stops those that run, all at once. */
    public void stopAll() {
        List<OsProcess> alive = running.values().stream().filter(OsProcess::isAlive).toList();
        alive.forEach(OsProcess::terminate);
        alive.forEach(ThreeNodes::expectSuccess);
    }

    /** Runs a command that must succeed, and returns its output. */
    public String mqadmin(String command) {
        return mqadmin(command, Deadline.LONG.multipliedBy(3));
    }

    public String mqadmin(String command, Duration patience) {
        OsProcess tool = beginMqadmin(command);
        // On a busy machine a request may time out. If nothing has changed, a user tries again.
        for (int i = 0; i < 5 && mayRepeat(command, tool, patience); i++) {
            tool.close();
            tool = beginMqadmin(command);
        }
        return expectSuccess(tool);
    }

    private static boolean mayRepeat(String command, OsProcess tool, Duration patience) {
        if (tool.awaitExit(patience) == 0) {
            return false;
        }
        String error = String.join("\n", tool.err());
        boolean hasReachedNobody = FIRST_REQUEST_FAILED.matcher(error).find();
        return ONLY_READS.matcher(command.split(" ", 2)[0]).matches()
                ? hasReachedNobody || error.contains("no response from")
                : hasReachedNobody && tool.out().isEmpty();
    }

    /** Runs a command until it ends with this code and has printed all these texts. */
    public void awaitAnswer(String command, int exitCode, String... texts) {
        long end = System.nanoTime() + Deadline.LONG.multipliedBy(3).toNanos();
        while (true) {
            try (OsProcess tool = beginMqadmin(command)) {
                int code = tool.awaitExit(Deadline.LONG);
                String said = String.join("\n", tool.out()) + String.join("\n", tool.err());
                if (code == exitCode && Stream.of(texts).allMatch(said::contains)) {
                    return;
                }
                assertTrue(System.nanoTime() - end < 0, "exit code " + code + ":\n" + said);
            }
        }
    }

    public String mqstore(String command) {
        return expectSuccess(run(desk, tools, "mqstore", command));
    }

    /** Runs a script of the shell in the folder that has {@code cluster/}. */
    public String shell(String script) {
        return expectSuccess(
                OsProcess.start(
                        "shell", folder, environment(folder), desk.command("sh", "-ec", script)));
    }

    public int exitCodeOf(String command) {
        try (OsProcess tool = beginMqadmin(command)) {
            return tool.awaitExit(Deadline.LONG);
        }
    }

    /** Whatever its exit code is. */
    public String outputOf(String command) {
        try (OsProcess tool = beginMqadmin(command)) {
            tool.awaitExit(Deadline.LONG);
            return String.join("\n", tool.out());
        }
    }

    public OsProcess beginMqadmin(String command) {
        return run(desk, tools, "mqadmin", "--context cluster/admin " + command);
    }

    private OsProcess run(Host host, Install install, String script, String arguments) {
        List<String> command =
                new ArrayList<>(host.command("sh", install.script(script).toString()));
        command.addAll(List.of(arguments.split(" ")));
        Map<String, String> variables = new HashMap<>(environment(folder));
        if (script.equals("mqnode") && !optionsOfNodes.isEmpty()) {
            variables.remove("APOGEE_IO_THREADS");
            variables.put("JAVA_OPT_EXT", optionsOfNodes);
        }
        return OsProcess.start(script, folder, variables, command);
    }

    /**
     * For our scripts, the build's {@code JAVA_OPT} overrides this choice of compilers. Two cores would
     * give a node one io thread, which hides what a real server meets.
     */
    static Map<String, String> environment(Path folder) {
        return Map.of(
                "JAVA_TOOL_OPTIONS",
                hostsOption(folder) + " -XX:TieredStopAtLevel=1",
                "APOGEE_IO_THREADS",
                "4");
    }

    public static String expectSuccess(OsProcess process) {
        try (process) {
            assertEquals(0, process.awaitExit(Deadline.LONG.multipliedBy(3)), process::toString);
            return String.join("\n", process.out());
        }
    }

    public void deleteData() throws IOException {
        for (String node : names()) {
            StoreFiles.onDisk().deleteTree(folder.resolve("cluster/" + node + "/data"));
        }
    }

    @Override
    public void close() {
        running.values().forEach(OsProcess::kill);
        if (admin != null) {
            admin.close();
        }
    }
}
