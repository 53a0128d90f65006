package io.apogeemq.admin.cli.cluster;

import io.apogeemq.admin.cli.Command;
import io.apogeemq.admin.cli.Existence;
import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cli.OptionTexts;
import io.apogeemq.admin.cli.Subject;
import io.apogeemq.admin.cli.Targets;
import io.apogeemq.admin.cluster.Asked;
import io.apogeemq.admin.cluster.ReplicaSetInventory;
import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.admin.operations.IfMissing;
import io.apogeemq.admin.operations.LossChecks;
import io.apogeemq.admin.operations.UsageProblem;
import io.apogeemq.broker.config.SetKeys;
import io.apogeemq.client.admin.BrokerNode;
import io.apogeemq.client.admin.Cluster;
import io.apogeemq.common.error.MqException;
import io.apogeemq.remoting.protocol.admin.SettingRows;
import io.apogeemq.remoting.protocol.controller.SyncStateData;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Changes one setting of running brokers. On nodes any member may lead, so a change for the cluster goes to all.
 *
 * <p>Threads: confined to the main thread.
 */
public final class UpdateBrokerConfig {
    /** These tell the members of a set apart. */
    private static final Set<String> OF_ONE_MEMBER =
            Set.of("preferredMaster", "brokerElectionPriority", "externalAddress");

    /** With a forgotten -b, these would close every broker, or give all the place of one. */
    private static final Pattern NEEDS_NAMED_TARGET =
            Pattern.compile(
                    "broker(Permission|Name|Id|Role|IP.)|(listen|haListen|advertised)Port|bindAddress|zoneName");

    private final Invocation call;
    private final Cluster cluster;
    private final String key;
    private final Map<String, String> change;

    private final List<String> gaps = new ArrayList<>();
    private final List<String> masters = new ArrayList<>();
    private boolean isOnlyInFiles;

    private UpdateBrokerConfig(Invocation call) {
        this.call = call;
        this.cluster = call.admin().cluster();
        this.key = call.arguments().require("key");
        this.change = Map.of(key, call.arguments().text("value").orElse(""));
    }

    public static Command command() {
        return Command.named("updateBrokerConfig", Subject.CLUSTER)
                .destructive()
                .purpose("change a setting of running brokers, and save it")
                .with(OptionTexts.brokerOrCluster())
                .value("a", "updateAllBroker", "true: with -c also on slaves (default: on nodes)")
                .required("k", "key", "name of the setting")
                .value("v", "value", "new value")
                .flag(null, "unset", "on nodes: remove the stored value, and use that of node.conf")
                .flag(
                        null,
                        "dropUnconsumed",
                        "go on although a lower fileReservedTime drops unconsumed messages")
                .examples(
                        "-c DefaultCluster -k fileReservedTime -v 168",
                        "-c DefaultCluster -k deleteWhen --unset")
                .runs(call -> new UpdateBrokerConfig(call).run());
    }

    private void run() {
        if (call.arguments().has("value") == call.arguments().has("unset")) {
            throw new UsageProblem("give either -v/--value or --unset");
        }
        if ((OF_ONE_MEMBER.contains(key) || NEEDS_NAMED_TARGET.matcher(key).matches())
                && !call.isTyped("brokerAddr")
                && !call.isTyped("clusterName")) {
            throw new UsageProblem(
                    "missing -b or -c, since " + key + " is usually meant for one broker");
        }
        if (call.arguments().has("unset")) {
            unset();
            return;
        }
        Targets targets = call.arguments().has("brokerAddr") ? Targets.of(call) : ofCluster();
        requireHarmless(call.arguments().has("brokerAddr") ? targets.addresses() : masters);
        targets.each(this::update);
        if (isOnlyInFiles && !targets.done().isEmpty()) {
            call.warn(
                    "%s is saved only in the files of these brokers. Also set it in node.conf, or a replaced machine will lack it."
                            .formatted(key));
        }
        targets.finish(call, json -> json.member("key", key).member("value", change.get(key)));
        if (!gaps.isEmpty()) {
            throw new CommandFailed(String.join("; ", gaps));
        }
    }

    /** Each master, followed by the slaves that are meant. */
    private Targets ofCluster() {
        Optional<String> name = Optional.of(call.arguments().require("clusterName"));
        ReplicaSetInventory inventory = Targets.inventory(call, name, IfMissing.REFUSE, all -> all);
        List<BrokerNode> brokers = new ArrayList<>();
        for (BrokerNode master : inventory.masters()) {
            brokers.add(master);
            masters.add(master.address());
            String stores = cluster.brokerStatus(master.address()).get(SettingRows.ARE_STORED);
            boolean isOnNodes = stores != null;
            boolean isStored = "true".equals(stores) && SetKeys.contains(key);
            isOnlyInFiles |= isOnNodes && !isStored && !OF_ONE_MEMBER.contains(key);
            if (call.arguments()
                    .booleanOr("updateAllBroker", isOnNodes && !OF_ONE_MEMBER.contains(key))) {
                slavesOf(master, inventory, isStored).stream()
                        .filter(it -> !isStored || answers(it))
                        .forEach(brokers::add);
            }
        }
        return Targets.ofBrokers(brokers);
    }

    /** The routes forget a slave that is down, but its controllers don't. */
    private Collection<BrokerNode> slavesOf(
            BrokerNode master, ReplicaSetInventory inventory, boolean isStored) {
        Map<String, BrokerNode> slaves = new LinkedHashMap<>();
        inventory.brokers().stream()
                .filter(it -> it.brokerName().equals(master.brokerName()))
                .forEach(it -> slaves.put(it.address(), it));
        Map<String, String> settings = cluster.brokerConfig(master.address());
        try {
            if (Boolean.parseBoolean(settings.get("enableControllerMode"))) {
                membersOf(master, settings.get("controllerAddr"))
                        .forEach(it -> slaves.putIfAbsent(it.address(), it));
            }
        } catch (MqException e) {
            if (!isStored) {
                gaps.add(
                        "a member of %s may have been missed, since its controllers don't tell: %s"
                                .formatted(master.brokerName(), e.getMessage()));
            }
        }
        slaves.remove(master.address());
        return slaves.values();
    }

    private Stream<BrokerNode> membersOf(BrokerNode master, String controllers) {
        String set = master.brokerName();
        return call
                .admin()
                .controllers()
                .groups(controllers, List.of(set))
                .replicasInfoTable()
                .values()
                .stream()
                .flatMap(SyncStateData.Group::members)
                .map(
                        it ->
                                new BrokerNode(
                                        master.cluster(), set, it.brokerId(), it.brokerAddress()));
    }

    private boolean answers(BrokerNode slave) {
        String address = slave.address();
        boolean answers =
                Asked.of(address, () -> cluster.brokerConfig(address)).answer().isPresent();
        if (!answers) {
            call.warn(
                    "%s at %s does not answer, and gets the change from its master when it is back"
                            .formatted(slave.brokerName(), address));
        }
        return answers;
    }

    private void requireHarmless(List<String> addresses) {
        if (!call.arguments().has("dropUnconsumed")) {
            addresses.forEach(it -> LossChecks.ofSetting(call.admin(), it, key, change.get(key)));
        }
    }

    private void update(String address) {
        // The masters have been asked. A slave, whose offsets lag, must not refuse what they take.
        String remark = cluster.updateBrokerConfig(address, change, true);
        if (!remark.isEmpty()) {
            call.warn(address + ": " + remark);
        }
        call.line("update broker config success, " + address);
    }

    private void unset() {
        Targets targets = Targets.of(call);
        requireHarmless(targets.addresses());
        Existence before =
                Existence.on(
                        targets,
                        it -> cluster.storedSettings(it).orElse(Map.of()).containsKey(key));
        targets.each(
                address -> {
                    cluster.removeStoredSetting(
                            address, key, call.arguments().has("dropUnconsumed"));
                    call.line("remove stored setting success, " + address);
                });
        targets.finish(call, json -> before.write(json.member("key", key)));
        before.warnIfAbsent(call, "stored setting '" + key + "'");
    }
}
