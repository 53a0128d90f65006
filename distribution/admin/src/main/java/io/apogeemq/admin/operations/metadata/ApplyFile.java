package io.apogeemq.admin.operations.metadata;

import io.apogeemq.admin.cluster.Fanout;
import io.apogeemq.broker.BrokerServer;
import io.apogeemq.broker.config.BrokerConfigKeys;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.common.access.Credentials;
import io.apogeemq.common.config.ConfigValues;
import io.apogeemq.common.error.ErrorCategory;
import io.apogeemq.common.error.MqException;
import io.apogeemq.remoting.access.AccessConfig;
import io.apogeemq.remoting.client.HostAndPort;
import io.apogeemq.remoting.protocol.admin.StatusKeys;
import io.apogeemq.remoting.transport.EventLoops;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * YAML files of settings, topics, groups and users, for mqadmin, mqstandalone and the test kit.
 *
 * <p>Threads: confined to its creator. Errors: {@link MqException}, with a line for each mistake.
 */
public final class ApplyFile {
    private static final List<String> ENDINGS = List.of(".yaml", ".yml");
    private static final Duration START_TIMEOUT = Duration.ofSeconds(30);

    private final Source source = new Source();
    private final Declarations declarations;
    private final List<String> emptyFiles = new ArrayList<>();

    /** @param environment has the passwords that the file names by a variable */
    public ApplyFile(Path file, Map<String, String> environment) {
        this(environment, FileNames.in(file, ENDINGS));
    }

    /** @param names of files or folders, or patterns */
    public ApplyFile(List<String> names, Map<String, String> environment) {
        this(environment, FileNames.expand(names, ENDINGS));
    }

    private ApplyFile(Map<String, String> environment, List<Path> files) {
        List<Source.Value> documents = new ArrayList<>();
        for (Path file : files) {
            if (!documents.addAll(source.read(file))) {
                emptyFiles.add(file.toString());
            }
        }
        declarations = new Declarations(documents, environment);
    }

    public List<String> emptyFiles() {
        return emptyFiles;
    }

    /** Fails if a mistake has been found so far. Some show only against a cluster. */
    public void requireNoMistake() {
        source.requireNoMistake();
    }

    /** The names of the declared groups. */
    public List<String> groups() {
        return declarations.groups().stream().map(Declarations.Entry::name).toList();
    }

    /**
     * Applies it to a broker that runs in this process, with the servers' own credentials.
     *
     * @return the number of changes
     */
    public int applyTo(BrokerServer broker, EventLoops loops, Consumer<String> warnings) {
        if (declarations.isEmpty()) {
            requireNoMistake();
            return 0;
        }
        ConfigValues settings = broker.settings();
        String nameServer = settings.addresses(BrokerConfigKeys.NAMESRV_ADDR).get(0);
        Credentials inner = AccessConfig.innerCredentials(settings).orElse(Credentials.NONE);
        // The advertised address may be one that only other machines reach.
        String address = HostAndPort.hostOf(nameServer) + ':' + broker.port();
        try (AdminClient admin =
                AdminClient.connect(
                        nameServer,
                        it ->
                                it.eventLoops(loops)
                                        .tls(loops.clientTls())
                                        .credentials(inner)
                                        .requestTimeout(START_TIMEOUT))) {
            String name = admin.cluster().brokerConfig(address).get("brokerName");
            ApplyPlan plan =
                    plan(admin, List.of(ReplicaSet.of(admin, name, address, List.of())), "");
            plan.notes().forEach(warnings);
            plan.undeclaredValues().forEach(warnings);
            plan.fixOrders();
            plan.applyTo(address, new Fanout(), warnings);
            return plan.changes().size();
        }
    }

    public ApplyPlan plan(AdminClient admin, List<ReplicaSet> sets, String signer) {
        for (ReplicaSet set : sets) {
            if (admin.cluster().visibleStatus(set.address()).containsKey(StatusKeys.STANDBY_OF)) {
                throw new MqException(
                        ErrorCategory.CALLER,
                        set.name()
                                + " is a standby; apply the file to the active site, which it copies");
            }
        }
        var plan = new ApplyPlan(declarations, admin, sets, signer);
        requireNoMistake();
        return plan;
    }
}
