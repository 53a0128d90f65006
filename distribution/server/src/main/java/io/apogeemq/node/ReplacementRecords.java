package io.apogeemq.node;

import io.apogeemq.common.config.ConfigFile;
import io.apogeemq.remoting.client.Caller;
import io.apogeemq.remoting.client.Response;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.namesrv.GetKvListByNamespaceRequestHeader;
import io.apogeemq.remoting.protocol.namesrv.KvTable;
import io.apogeemq.remoting.protocol.namesrv.PutKvConfigRequestHeader;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Follows {@code mqadmin replaceNode} while no plan is recorded. It asks all NameServers for the {@link Replacements}, and
 * writes new names into the node's file.
 *
 * <p>Threads: one at a time; answers arrive on others.
 */
final class ReplacementRecords {
    private static final Logger log = LoggerFactory.getLogger(ReplacementRecords.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    private final String self;
    private final Caller client;
    private final AtomicReference<Replacements> known = new AtomicReference<>(Replacements.NONE);

    ReplacementRecords(String self, Caller client) {
        this.self = self;
        this.client = client;
    }

    boolean isEmpty() {
        return known.get().equals(Replacements.NONE);
    }

    CompletableFuture<Void> ask(String peer) {
        var request =
                RemotingCommand.request(
                        RequestCode.GET_KVLIST_BY_NAMESPACE,
                        new GetKvListByNamespaceRequestHeader(Replacements.NAMESPACE));
        return client.ask(ClusterPlan.nameServerOf(peer), request, TIMEOUT)
                .thenAccept(response -> heard(peer, response));
    }

    /** The node's own NameServer gets what it lacks, so that the record outlives the machines that had it first. */
    private void heard(String peer, Response response) {
        Replacements told =
                response.isSuccess()
                        ? Replacements.of(response.bodyAs(KvTable.class).table())
                        : Replacements.NONE;
        Replacements all = known.accumulateAndGet(told, Replacements::and);
        if (peer.equals(self) && !all.equals(told)) {
            all.table().forEach(this::store);
        }
    }

    private void store(String position, String names) {
        var header = new PutKvConfigRequestHeader(Replacements.NAMESPACE, position, names);
        client.oneway(
                ClusterPlan.nameServerOf(self),
                RemotingCommand.request(RequestCode.PUT_KV_CONFIG, header));
    }

    /** The name of the machine that has replaced this one; empty if none has. */
    Optional<String> successor(NodeSettings node) {
        Replacements all = known.get();
        int position = node.plan().nodes().indexOf(self);
        int generation = all.generation(position);
        return generation > node.generation()
                ? Optional.of(all.at(position).get(generation))
                : Optional.empty();
    }

    /** The settings with the present names. */
    NodeSettings appliedTo(NodeSettings node) {
        Plan plan = Plan.unrecorded(node.plan(), known.get());
        if (plan.now().equals(node.plan())) {
            return node.with(plan);
        }
        String nodes = String.join(",", plan.now().nodes());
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
        return node.withNodes(nodes).with(plan);
    }
}
