package io.apogeemq.admin.cli.cluster;

import io.apogeemq.admin.cluster.Asked;
import io.apogeemq.admin.cluster.ClusterSnapshot;
import io.apogeemq.admin.cluster.Fanout;
import io.apogeemq.admin.cluster.Quorum;
import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.admin.output.Secrets;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.BrokerNode;
import io.apogeemq.client.admin.Inspections;
import io.apogeemq.common.error.ErrorCategory;
import io.apogeemq.common.error.MqException;
import io.apogeemq.remoting.json.JsonBody;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.controller.SyncStateData;
import io.apogeemq.remoting.protocol.inspect.GoneBrokers;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/**
 * The archive of {@code doctor --bundle}: the findings, and a folder for each server with its settings,
 * status and recent log. {@code summary.txt} says what is missing, and why. Every text is masked by
 * {@link Secrets} as it is written.
 *
 * <p>Threads: confined to the main thread, which asks several servers at once.
 */
final class Bundle implements AutoCloseable {
    /** Limits the logs in memory. */
    private static final int SERVERS_AT_ONCE = 16;

    /** For a log over a slow link. */
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    /** @param first an answer that shows whether the server is worth asking */
    private record Server(String folder, Asked<?> first, Map<String, Supplier<String>> files) {
        Map<String, Asked<String>> ask() {
            Map<String, Asked<String>> answers = new TreeMap<>();
            Asked<?> last = first;
            for (String name : new TreeMap<>(files).keySet()) {
                answers.put(name, last.then(files.get(name)));
                last = answers.get(name);
            }
            return answers;
        }
    }

    private final Path file;
    private final ZipOutputStream zip;
    private final AdminClient admin;
    private final Inspections inspections;
    private final Fanout fanout = new Fanout();
    private final List<String> summary = new ArrayList<>();
    private boolean hasGaps;
    private boolean isComplete;

    /**
     * Creates the file, which only its owner can read.
     *
     * @throws CommandFailed if it exists, or can't be created
     */
    Bundle(Path file, AdminClient client) {
        this.file = file;
        this.admin = AdminClient.over(client.connections(), TIMEOUT);
        this.inspections = new Inspections(client.connections(), TIMEOUT);
        boolean isPosix = file.getFileSystem().supportedFileAttributeViews().contains("posix");
        var ownerOnly =
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"));
        var options = Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
        try {
            this.zip =
                    new ZipOutputStream(
                            Channels.newOutputStream(
                                    isPosix
                                            ? Files.newByteChannel(file, options, ownerOnly)
                                            : Files.newByteChannel(file, options)));
        } catch (FileAlreadyExistsException e) {
            throw new CommandFailed(
                    "'" + file + "' exists; remove it, or name another file after --bundle");
        } catch (NoSuchFileException | AccessDeniedException e) {
            throw new CommandFailed(
                    "'"
                            + file
                            + "' can't be created; name a file in a folder that you can write to after --bundle");
        } catch (IOException | UnsupportedOperationException e) {
            throw unwritable(e);
        }
    }

    /** Asks the servers and completes the archive. Returns whether all of them provided everything. */
    boolean write(String findings) {
        summary.add("time: " + Instant.now());
        summary.add("mqadmin: " + build());
        summary.add("NameServers: " + admin.connections().nameServers().addresses());
        ClusterSnapshot found = ClusterSnapshot.of(admin, fanout);
        noteUnregistered(found);
        List<Server> servers = servers(found);
        try {
            add("findings.txt", findings);
            for (int i = 0; i < servers.size(); i += SERVERS_AT_ONCE) {
                List<Server> some =
                        servers.subList(i, Math.min(servers.size(), i + SERVERS_AT_ONCE));
                var answers = fanout.each(some, Server::ask).iterator();
                for (Server server : some) {
                    addServer(server.folder().replaceAll("[^\\w.-]", "_"), answers.next());
                }
            }
            add("summary.txt", lines(summary.stream()));
            zip.close();
        } catch (IOException e) {
            throw unwritable(e);
        }
        isComplete = true;
        return !hasGaps;
    }

    /** NameServers forget a dead broker at once. Controllers know every member. */
    private void noteUnregistered(ClusterSnapshot found) {
        List<String> registered =
                found.registry().brokers().stream().map(BrokerNode::address).toList();
        Stream<String> lost = found.sets().lost().values().stream().map(GoneBrokers.Name::address);
        Stream<String> members = found.sets().replicas().map(SyncStateData.Replica::brokerAddress);
        for (String address : Stream.concat(lost, members).distinct().sorted().toList()) {
            if (!registered.contains(address)) {
                hasGaps = true;
                summary.add("the broker at " + address + " is missing: no NameServer lists it");
            }
        }
    }

    private List<Server> servers(ClusterSnapshot found) {
        List<Server> all = new ArrayList<>();
        found.registry().answers().forEach(it -> all.add(nameServer(it)));
        found.controllers()
                .forEach(quorum -> quorum.members().forEach(it -> all.add(controller(it, quorum))));
        var settings = found.settings().iterator();
        found.registry().brokers().forEach(it -> all.add(broker(it, settings.next())));
        return all;
    }

    private Server nameServer(Asked<List<BrokerNode>> brokers) {
        String address = brokers.server();
        var files = ofEveryServer(address);
        files.put("settings.txt", () -> rows(admin.nameServers().config(address)));
        files.put("brokers.txt", () -> lines(inspections.brokersAt(address).stream()));
        files.put("lost-brokers.json", () -> json(inspections.goneAt(address)));
        return new Server("nameserver_" + address, brokers, files);
    }

    private Server controller(Asked<?> member, Quorum quorum) {
        String address = member.server();
        var files = ofEveryServer(address);
        files.put("settings.txt", () -> rows(admin.controllers().config(address)));
        files.put("leader.txt", () -> lines(Stream.of(admin.controllers().metadata(address))));
        if (quorum.elections().server().equals(address)) {
            files.put(
                    "replica-sets.json",
                    () ->
                            quorum.elections()
                                    .answer()
                                    .map(Bundle::json)
                                    .orElseThrow(
                                            () ->
                                                    new MqException(
                                                            ErrorCategory.FAULT,
                                                            quorum.elections().problem())));
        }
        return new Server("controller_" + address, member, files);
    }

    private Server broker(BrokerNode broker, Asked<?> settings) {
        String address = broker.address();
        var files = ofEveryServer(address);
        files.put("settings.txt", () -> rows(admin.cluster().brokerConfig(address)));
        files.put("status.txt", () -> rows(admin.cluster().brokerStatus(address)));
        files.put("replication.json", () -> json(admin.cluster().haStatus(address)));
        String folder = "broker_" + broker.brokerName() + "_" + broker.brokerId() + "_" + address;
        return new Server(folder, settings, files);
    }

    private Map<String, Supplier<String>> ofEveryServer(String address) {
        Map<String, Supplier<String>> files = new HashMap<>();
        files.put("access.json", () -> json(inspections.access(address)));
        files.put("log.txt", () -> inspections.recentLog(address));
        return files;
    }

    private void addServer(String folder, Map<String, Asked<String>> answers) throws IOException {
        summary.add("");
        summary.add(folder);
        for (Map.Entry<String, Asked<String>> entry : answers.entrySet()) {
            Asked<String> asked = entry.getValue();
            if (asked.answer().isPresent()) {
                add(folder + "/" + entry.getKey(), asked.answer().get());
                summary.add("  " + entry.getKey());
            } else {
                hasGaps = true;
                summary.add("  " + entry.getKey() + " is missing: " + why(asked));
            }
        }
    }

    private static String why(Asked<?> asked) {
        if (asked.isUnsupported()) {
            return "the server does not know the request; it is Apache's";
        }
        return (asked.isDenied() ? "this user may not ask for it: " : "") + asked.problem();
    }

    private void add(String name, String text) throws IOException {
        zip.putNextEntry(new ZipEntry(name));
        zip.write(Secrets.maskedIn(text).getBytes(StandardCharsets.UTF_8));
    }

    /** The start scripts name the installation. */
    private static String build() {
        String java = "Java " + Runtime.version() + " on " + System.getProperty("os.name");
        try {
            Path commit = Path.of(System.getProperty("apogeemq.home", "."), "lib", "commit.txt");
            return "commit " + Files.readString(commit).strip() + ", " + java;
        } catch (IOException notInstalled) {
            return java;
        }
    }

    private static String rows(Map<String, String> rows) {
        return lines(
                rows.entrySet().stream()
                        .map(it -> it.getKey() + "=" + Secrets.masked(it.getKey(), it.getValue())));
    }

    private static String json(JsonBody body) {
        return WireJson.indented(body);
    }

    private static String lines(Stream<?> lines) {
        return lines.map(it -> it + "\n").collect(Collectors.joining());
    }

    private CommandFailed unwritable(Exception cause) {
        return new CommandFailed("'" + file + "' can't be written: " + cause.getMessage());
    }

    /** Deletes an archive that was not completed. */
    @Override
    public void close() {
        if (!isComplete) {
            try (zip) {
                Files.delete(file);
            } catch (IOException e) {
                // The failure that left it incomplete is the one to report.
            }
        }
    }
}
