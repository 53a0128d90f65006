package io.apogeemq.admin.cli;

import io.apogeemq.admin.operations.UsageProblem;
import io.apogeemq.client.connection.ClientConnections;
import io.apogeemq.common.access.Credentials;
import io.apogeemq.common.access.Secret;
import io.apogeemq.common.config.ConfigException;
import io.apogeemq.common.config.ConfigFile;
import io.apogeemq.common.config.NearestName;
import io.apogeemq.node.ClusterPlan;
import io.apogeemq.remoting.tls.ClientTls;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.stream.Stream;

/**
 * How the tools reach one cluster: its addresses, a user and the authority of its certificates. Options
 * come before a context, and the environment after it.
 *
 * <p>Threads: immutable. Errors: {@link UsageProblem}, which never quotes a line, since any may hold
 * the secret.
 */
public final class Context {
    public static final String OPTION = "context";
    public static final String VARIABLE = "APOGEE_CONTEXT";
    public static final String FILE_NAME = "context.conf";

    /** The key with the addresses of Apache's brokers that run beside the nodes. */
    public static final String OLD_BROKERS = "oldBrokerAddr";

    /** The key that has those addresses from the moment at which nothing needs these brokers any more. */
    public static final String RETIRED_BROKERS = "oldRetiredAddr";

    /** The key with the addresses of Apache's NameServers. */
    public static final String OLD_NAME_SERVERS = "oldNamesrvAddr";

    private static final int MAX_BYTES = 64 * 1024;

    /** The keys that name files, each with the variable that means the same. */
    private static final Map<String, String> TLS_FILES =
            Map.of(
                    "tlsClientTrustCertPath", "APOGEE_TLS_CLIENT_TRUST_CERT_PATH",
                    "tlsClientCertPath", "APOGEE_TLS_CLIENT_CERT_PATH",
                    "tlsClientKeyPath", "APOGEE_TLS_CLIENT_KEY_PATH");

    private static final List<String> KEYS =
            Stream.concat(
                            Stream.of(
                                    "namesrvAddr",
                                    "controllerAddr",
                                    "clusterName",
                                    "accessKey",
                                    "secretKey",
                                    "securityToken",
                                    OLD_BROKERS,
                                    RETIRED_BROKERS,
                                    OLD_NAME_SERVERS,
                                    "oldAccessKey",
                                    "oldSecretKey",
                                    "oldTls"),
                            TLS_FILES.keySet().stream().sorted())
                    .toList();

    private final Path file;
    private final Map<String, String> values = new HashMap<>();

    private Context(Path file) {
        this.file = file;
        ConfigFile.read(file).typedEntries().forEach(this::take);
        if (nameServers().isEmpty()) {
            throw new UsageProblem("context '" + file + "' needs a line namesrvAddr=host:9876");
        }
        if (value("oldAccessKey").isPresent() != value("oldSecretKey").isPresent()) {
            throw new UsageProblem(
                    "context '" + file + "' needs both oldAccessKey and oldSecretKey, or neither");
        }
        if (value("oldTls")
                .filter(
                        it ->
                                !it.matches("off|unverified")
                                        && !Files.isRegularFile(folder().resolve(it)))
                .isPresent()) {
            throw new UsageProblem(
                    "context '"
                            + file
                            + "': oldTls must be off, unverified, or a file with the certificates to trust");
        }
    }

    /** The context that the option names, or else the variable. */
    public static Optional<Context> find(Optional<String> option, Map<String, String> environment) {
        if (option.filter(String::isBlank).isPresent()) {
            throw new UsageProblem("--context needs a value");
        }
        String name = option.orElse(environment.getOrDefault(VARIABLE, "")).strip();
        return name.isEmpty() ? Optional.empty() : Optional.of(read(Path.of(name)));
    }

    /** Reads a file, or the {@code context.conf} of a folder. */
    public static Context read(Path path) {
        Path file = Files.isDirectory(path) ? path.resolve(FILE_NAME) : path;
        if (Files.notExists(file) || file.toFile().length() > MAX_BYTES) {
            throw new UsageProblem(
                    "'%s' is no context; --context and %s name a folder with a %s, such as cluster/admin"
                            .formatted(path, VARIABLE, FILE_NAME));
        }
        try {
            return new Context(file);
        } catch (ConfigException e) {
            throw new UsageProblem(e.getMessage());
        }
    }

    private void take(ConfigFile.Entry entry) {
        String place = "context '" + file + "', line " + entry.line() + ": ";
        if (!KEYS.contains(entry.key())) {
            throw new UsageProblem(
                    place
                            + "unknown setting; "
                            + NearestName.to(entry.key(), KEYS)
                                    .map(nearest -> "did you mean '" + nearest + "'?")
                                    .orElse("expected one of " + String.join(", ", KEYS)));
        }
        String value = entry.value().strip();
        if (entry.key().endsWith("Addr")
                && !ClusterPlan.split(value).stream()
                        .allMatch(it -> it.matches("\\p{Graph}+:\\d{1,5}"))) {
            throw new UsageProblem(place + entry.key() + " must be host:port;host:port");
        }
        String earlier = values.put(entry.key(), value);
        if (earlier != null && !earlier.equals(value)) {
            throw new UsageProblem(place + entry.key() + " is set a second time; keep one");
        }
    }

    public Path file() {
        return file;
    }

    /** What {@code --context} takes to mean this one. */
    public String name() {
        return (file.endsWith(FILE_NAME) && file.getParent() != null ? file.getParent() : file)
                .toString();
    }

    /** The folder of the file, to which its paths are relative. */
    public Path folder() {
        return file.toAbsolutePath().normalize().getParent();
    }

    /** As {@code host:port;host:port}. */
    public String nameServers() {
        return value("namesrvAddr").orElse("");
    }

    /** As {@code host:port;host:port}. */
    public Optional<String> controllers() {
        return value("controllerAddr");
    }

    /** The hosts of the NameServers, since every node has one. */
    public List<String> nodes() {
        return ClusterPlan.split(nameServers()).stream()
                .map(it -> it.replaceAll("[\\[\\]]|:\\d+$", ""))
                .toList();
    }

    public Optional<String> clusterName() {
        return value("clusterName");
    }

    /** Whether it names this cluster, or none. */
    public boolean mayMean(String cluster) {
        return clusterName().map(cluster::equals).orElse(true);
    }

    /** The file with the authorities that the tools trust. */
    public Optional<Path> trustFile() {
        return value("tlsClientTrustCertPath").map(folder()::resolve);
    }

    /** The addresses of Apache's brokers that run beside the nodes; usually none. */
    public List<String> oldBrokers() {
        return oldServers(OLD_BROKERS);
    }

    /** The addresses under one of the keys for Apache's servers. */
    public List<String> oldServers(String key) {
        return ClusterPlan.split(value(key).orElse(""));
    }

    /** How Apache's servers are reached. */
    public ClientTls oldTls() {
        return oldTls(value("oldTls").orElse("off"), folder());
    }

    /** @param mode a value of {@code oldTls} */
    public static ClientTls oldTls(String mode, Path folder) {
        return switch (mode) {
            case "off" -> ClientTls.OFF;
            case "unverified" -> ClientTls.unverified();
            default -> ClientTls.trusting(folder.resolve(mode)).withoutHostNameCheck();
        };
    }

    /** Lets connections reach the old brokers with their own user, and without the nodes' certificates. */
    public void reachOldBrokers(ClientConnections.Builder connections) {
        Set<String> old = new HashSet<>(oldBrokers());
        old.addAll(oldServers(RETIRED_BROKERS));
        if (old.isEmpty()) {
            return;
        }
        connections.otherBrokers(
                old,
                oldTls(),
                value("oldAccessKey")
                        .map(it -> new Credentials(it, value("oldSecretKey").orElseThrow()))
                        .orElse(Credentials.NONE));
    }

    /** The value for a required option that a command line leaves out. */
    Optional<String> defaultOf(String longName) {
        return switch (longName) {
            case "clusterName" -> clusterName();
            case "controllerAddress" -> controllers();
            default -> Optional.empty();
        };
    }

    /** An environment in which the NameServers and TLS are those of this context. */
    public Map<String, String> over(Map<String, String> environment) {
        Map<String, String> merged = new HashMap<>(environment);
        merged.put("NAMESRV_ADDR", nameServers());
        for (var tlsFile : TLS_FILES.entrySet()) {
            Optional<Path> path = value(tlsFile.getKey()).map(folder()::resolve);
            if (path.isPresent()) {
                merged.put(tlsFile.getValue(), path.get().toString());
                merged.put("APOGEE_TLS_ENABLE", "true");
                merged.put("APOGEE_TLS_CLIENT_AUTH_SERVER", "true");
            }
        }
        return Map.copyOf(merged);
    }

    private Optional<String> value(String key) {
        return Optional.ofNullable(values.get(key)).filter(it -> !it.isEmpty());
    }

    /** In a file of credentials, only single quotes protect every character. */
    public static ConfigFile withSecret(ConfigFile file, Secret secret) {
        String line = "secretKey='" + secret.reveal().replace("'", "''") + "'";
        return ConfigFile.parse(
                file.name(),
                file.with("secretKey", "")
                        .text()
                        .replaceAll("(?m)^secretKey\\b.*", Matcher.quoteReplacement(line)));
    }
}
