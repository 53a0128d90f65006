package io.apogeemq.e2e.replication;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.BrokerNode;
import io.apogeemq.common.config.ConfigFile;
import io.apogeemq.e2e.ApacheBroker;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.Install;
import io.apogeemq.e2e.OsProcess;
import io.apogeemq.e2e.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/** One of Apache's replica sets, and the scripts of our archive with which an operator replaces it. */
final class Takeover implements AutoCloseable {
    static final String NAME = "broker-a";
    static final int LOG_FILE_BYTES = 1 << 20;

    private final Install install = Install.shared();
    private final Path folder;
    private final ServerProcess namesrv;
    private final AdminClient admin;
    private final Map<String, String> environment = new HashMap<>(); // of the scripts
    private final List<ApacheBroker> theirs = new ArrayList<>();
    private final List<OsProcess> ours = new CopyOnWriteArrayList<>();

    Takeover(Path folder) {
        this.folder = folder;
        this.namesrv = ServerProcess.namesrv(install, folder.resolve("namesrv"));
        this.admin = AdminClient.connect(nameServers());
        environment.put("NAMESRV_ADDR", nameServers());
        environment.put("JAVA_OPT_EXT", "-XX:TieredStopAtLevel=1 -Dapogeemq.logDir=.");
    }

    /** Sets a variable for all later scripts. */
    void export(String name, String value) {
        environment.put(name, value);
    }

    String nameServers() {
        return namesrv.address();
    }

    AdminClient admin() {
        return admin;
    }

    /** A member that is not started yet. */
    ApacheBroker member(Map<String, String> settings) {
        Map<String, String> all = new HashMap<>(settings);
        all.put("brokerName", NAME);
        all.put("mappedFileSizeCommitLog", Integer.toString(LOG_FILE_BYTES));
        all.put("maxMessageSize", "100000");
        all.put("maxHashSlotNum", "1000");
        all.put("maxIndexNum", "4000");
        all.put("timerFlushIntervalMs", "3000");
        all.put("haSendHeartbeatInterval", "500");
        var member =
                new ApacheBroker(folder.resolve("member-" + theirs.size()), nameServers(), all);
        theirs.add(member);
        return member;
    }

    static Path store(ApacheBroker member) {
        return member.configFile().resolveSibling("store");
    }

    /** Apache's broker takes ten seconds to start or stop. */
    static void together(List<ApacheBroker> members, Consumer<ApacheBroker> step) {
        members.stream()
                .map(
                        it ->
                                CompletableFuture.runAsync(
                                        () -> step.accept(it), task -> new Thread(task).start()))
                .toList()
                .forEach(CompletableFuture::join);
    }

    /** Copies the file of a stopped member, with these changes. */
    Path ourFile(ApacheBroker member, Map<String, String> changes) throws IOException {
        Path copy =
                Files.copy(member.configFile(), member.configFile().resolveSibling("ours.conf"));
        ConfigFile file = ConfigFile.read(copy).with("metricsPromExporterPort", "0");
        for (var change : changes.entrySet()) {
            file = file.with(change.getKey(), change.getValue());
        }
        file.write(copy);
        return copy;
    }

    OsProcess startOurs(Path file) {
        OsProcess broker = script(file.getParent(), "mqbroker", "-c " + file.getFileName());
        ours.add(broker);
        broker.awaitStart(line -> line.contains(" boot success. "), "that it has started");
        return broker;
    }

    /** A path as one word for {@link #run}: the folder of the checkout may have a space in its name. */
    String word(Path path) {
        return folder.relativize(path).toString();
    }

    /** Runs a script that must end with this code, and returns what it has printed. */
    String run(int exitCode, String script, String words) {
        for (int attempt = 1; ; attempt++) {
            try (OsProcess process = script(folder, script, words)) {
                int code = process.awaitExit(Deadline.LONG);
                String said = String.join("\n", process.out()) + String.join("\n", process.err());
                // On a busy machine a request can time out. All these commands may be repeated.
                if (attempt == 3
                        || !(said.contains("no response from")
                                || said.contains("lack of an answer"))) {
                    assertEquals(exitCode, code, process::toString);
                    return said;
                }
            }
        }
    }

    private OsProcess script(Path in, String script, String words) {
        List<String> command = new ArrayList<>(List.of("sh", install.script(script).toString()));
        command.addAll(List.of(words.split(" ")));
        return OsProcess.start(script, in, environment, command);
    }

    void awaitMaster(String address) {
        Deadline.awaitServers(
                () -> admin.cluster().brokerAt(address).filter(BrokerNode::isMaster).isPresent(),
                () -> "registered: " + admin.cluster().brokers());
    }

    @Override
    public void close() {
        admin.close();
        ours.forEach(OsProcess::close);
        theirs.forEach(ApacheBroker::close);
        namesrv.close();
    }
}
