package io.apogeemq.node;

import io.apogeemq.common.access.Credentials;
import io.apogeemq.common.concurrent.Loop;
import io.apogeemq.common.concurrent.LoopThread;
import io.apogeemq.common.config.ConfigFile;
import io.apogeemq.remoting.access.AccessConfig;
import io.apogeemq.remoting.client.Caller;
import io.apogeemq.remoting.client.HostNames;
import io.apogeemq.remoting.client.Response;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.machine.Machine;
import io.apogeemq.remoting.protocol.namesrv.GetKvListByNamespaceRequestHeader;
import io.apogeemq.remoting.protocol.namesrv.KvTable;
import io.apogeemq.remoting.protocol.namesrv.PutKvConfigRequestHeader;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Follows {@code mqadmin replaceNode}. It asks all NameServers for the {@link Replacements}, and gives new names to
 * the node's servers and to its file. It ends a node that was itself replaced.
 *
 * <p>Threads: one constructs, starts and closes; {@code replacements} runs in between.
 */
public final class ReplacementWatch implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(ReplacementWatch.class);
    private static final Duration INTERVAL = Duration.ofSeconds(2);
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    private final Caller client;
    private final CompletableFuture<Void> replaced = new CompletableFuture<>();
    private final Loop loop =
            new LoopThread("replacements", this::turn, replaced::completeExceptionally);
    private final AtomicReference<Replacements> known = new AtomicReference<>(Replacements.NONE);
    private volatile NodeSettings node;
    private Consumer<ClusterPlan> servers; // set by start
    private long dueNanos = System.nanoTime();
    private String lastProblem = "";

    public ReplacementWatch(NodeSettings node, Machine machine) {
        this.node = node;
        this.client =
                machine.client()
                        .signingWith(
                                AccessConfig.of(node.shared())
                                        .innerCredentials()
                                        .orElse(Credentials.NONE));
    }

    /**
     * Learns what has happened while this node was down.
     *
     * @throws ConfigException if it was replaced
     */
    public void catchUp() {
        askAll().join();
        follow();
    }

    /** With the present names of the nodes. */
    public NodeSettings settings() {
        return node;
    }

    /**
     * @param servers gets the plan again and again, once any node was replaced
     * @return fails when this node turns out to be replaced
     */
    public CompletableFuture<Void> start(Consumer<ClusterPlan> servers) {
        this.servers = servers;
        loop.start();
        return replaced;
    }

    /** The next turn uses the answers, so a silent node delays nothing. */
    @SuppressWarnings("FutureReturnValueIgnored")
    private long turn() {
        long wait = dueNanos - System.nanoTime();
        if (wait > 0) {
            return wait;
        }
        dueNanos = System.nanoTime() + INTERVAL.toNanos();
        askAll();
        if (!known.get().equals(Replacements.NONE)) {
            follow();
            attempt(() -> servers.accept(node.plan()));
        }
        return 0;
    }

    private CompletableFuture<Void> askAll() {
        return CompletableFuture.allOf(
                node.plan().nodes().stream().map(this::ask).toArray(CompletableFuture<?>[]::new));
    }

    private CompletableFuture<Void> ask(String peer) {
        HostNames.OF_PROCESS.keep(peer);
        var request =
                RemotingCommand.request(
                        RequestCode.GET_KVLIST_BY_NAMESPACE,
                        new GetKvListByNamespaceRequestHeader(Replacements.NAMESPACE));
        return client.call(ClusterPlan.nameServerOf(peer), request, TIMEOUT)
                .thenApply(Response::take)
                .thenAccept(response -> heard(peer, response))
                .exceptionally(down -> null);
    }

    /** The node's own NameServer gets what it lacks, so that the record outlives the machines that had it first. */
    private void heard(String peer, Response response) {
        Replacements told =
                response.isSuccess()
                        ? Replacements.of(WireJson.read(response.body(), KvTable.class).table())
                        : Replacements.NONE;
        Replacements all = known.accumulateAndGet(told, Replacements::and);
        if (peer.equals(node.name()) && !all.equals(told)) {
            all.table().forEach(this::store);
        }
    }

    private void store(String position, String names) {
        var header = new PutKvConfigRequestHeader(Replacements.NAMESPACE, position, names);
        client.oneway(
                ClusterPlan.nameServerOf(node.name()),
                RemotingCommand.request(RequestCode.PUT_KV_CONFIG, header));
    }

    private void follow() {
        Replacements all = known.get();
        int position = node.plan().nodes().indexOf(node.name());
        int generation = all.generation(position);
        if (generation > node.given().intOf(NodeKeys.GENERATION)) {
            throw NodeKeys.wrong(
                    node.given(),
                    NodeKeys.NODE_NAME,
                    "this machine was replaced, so keep it stopped; only the folder that 'mqadmin replaceNode' last wrote for '%s' can run"
                            .formatted(all.at(position).get(generation)));
        }
        attempt(() -> rename(all.appliedTo(node.plan())));
    }

    private void rename(ClusterPlan plan) {
        if (plan.equals(node.plan())) {
            return;
        }
        String nodes = String.join(",", plan.nodes());
        node = node.withNodes(nodes);
        log.info("a node was replaced nodes={}", nodes);
        Path file = node.folder().resolve(NodeFiles.SETTINGS);
        try {
            ConfigFile.read(file).with(NodeKeys.NODES.name(), nodes).write(file);
        } catch (IOException e) {
            log.warn(
                    "'{}' can't be written, so set nodes={} there problem={}",
                    file,
                    nodes,
                    e.toString());
        }
    }

    /** No failure of these steps is worth the end of the node. */
    private void attempt(Runnable step) {
        try {
            step.run();
        } catch (RuntimeException e) {
            if (!e.toString().equals(lastProblem)) {
                log.warn("this node can't follow a replacement yet", e);
            }
            lastProblem = e.toString();
        }
    }

    @Override
    public void close() {
        loop.close();
        client.close();
    }
}
