package io.apogeemq.e2e.failover;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.file.StandardOpenOption.APPEND;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.access.Credentials;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.Host;
import io.apogeemq.e2e.Install;
import io.apogeemq.e2e.OsProcess;
import io.apogeemq.node.ClusterPlan;
import io.apogeemq.store.file.StoreFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/** The cluster of {@code initCluster}. Confined to the test's thread. */
public final class ThreeNodes implements AutoCloseable {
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
    private final Map<String, OsProcess> running = new HashMap<>();
    private Install tools;
    private String optionsOfNodes = "";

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
    ThreeNodes(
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

    public List<String> names() {
        return List.copyOf(hosts.keySet());
    }

    public String addresses(int port) {
        return names().stream().map(it -> it + ":" + port).collect(Collectors.joining(";"));
    }

    /** The SDK takes several endpoints only in this form. */
    String ipAddresses(int port) {
        return hosts.values().stream()
                .map(it -> it.ip() + ":" + port)
                .collect(Collectors.joining(";"));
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

    void start(String node, Install release) {
        running.put(node, run(hosts.get(node), release, "mqnode", "cluster/" + node));
    }

    /** For its next start. DNS stays as it is. */
    void moveTo(String node, Host host) {
        hosts.put(node, host);
    }

    void useToolsOf(Install release) {
        tools = release;
    }

    public OsProcess process(String node) {
        return running.get(node);
    }

    /** How often a broker of the node has become the master, by its log. */
    long termsAsMaster(String node) {
        return logLines(node, "this broker is the master now").size();
    }

    /** Those of all nodes that have this text. */
    List<String> logLines(String text) {
        return names().stream().flatMap(it -> logLines(it, text).stream()).toList();
    }

    List<String> logLines(String node, String text) {
        Path log = folder.resolve("cluster/" + node + "/logs/node.log");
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

    String mqadmin(String command, Duration patience) {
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

    String mqstore(String command) {
        return expectSuccess(run(desk, tools, "mqstore", command));
    }

    /** Runs a script of the shell in the folder that has {@code cluster/}. */
    String shell(String script) {
        return expectSuccess(
                OsProcess.start(
                        "shell", folder, environment(folder), desk.command("sh", "-ec", script)));
    }

    int exitCodeOf(String command) {
        try (OsProcess tool = beginMqadmin(command)) {
            return tool.awaitExit(Deadline.LONG);
        }
    }

    /** Whatever its exit code is. */
    String outputOf(String command) {
        try (OsProcess tool = beginMqadmin(command)) {
            tool.awaitExit(Deadline.LONG);
            return String.join("\n", tool.out());
        }
    }

    OsProcess beginMqadmin(String command) {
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

    static String expectSuccess(OsProcess process) {
        try (process) {
            assertEquals(0, process.awaitExit(Deadline.LONG.multipliedBy(3)), process::toString);
            return String.join("\n", process.out());
        }
    }

    void deleteData() throws IOException {
        for (String node : names()) {
            StoreFiles.onDisk().deleteTree(folder.resolve("cluster/" + node + "/data"));
        }
    }

    @Override
    public void close() {
        running.values().forEach(OsProcess::kill);
    }
}
