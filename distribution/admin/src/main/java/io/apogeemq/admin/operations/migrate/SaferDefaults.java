package io.apogeemq.admin.operations.migrate;

import io.apogeemq.admin.cluster.Asked;
import io.apogeemq.admin.cluster.SettingValue;
import io.apogeemq.admin.diagnosis.finding.Kind;
import io.apogeemq.admin.diagnosis.finding.Severity;
import io.apogeemq.admin.operations.UnsafeDefaults;
import io.apogeemq.broker.config.BrokerConfigKeys;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.BrokerNode;
import io.apogeemq.common.access.IpAddress;
import io.apogeemq.common.error.MqException;
import io.apogeemq.remoting.access.ClientAddresses;
import io.apogeemq.remoting.protocol.group.ClientConnection;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Where our defaults are safer than Apache's in a way that an operator of its cluster will meet. Threads: stateless. */
final class SaferDefaults {
    private static final String FLUSH = "flushDiskType";
    private static final String FORCED_DELETION = "cleanFileForciblyEnable";

    private SaferDefaults() {}

    /** Whether one broker has Apache's default, and the other has ours. */
    static boolean areTheDefaults(String key, String theirs, String ours) {
        return UnsafeDefaults.contains(key, theirs)
                && BrokerConfigKeys.SCHEMA
                        .key(key)
                        .map(it -> SettingValue.of(key, it.defaultText()))
                        .equals(Optional.of(SettingValue.of(key, ours)));
    }

    /** @param set all members of the broker's replica set */
    static List<Advice> of(
            AdminClient admin, Member broker, Map<String, String> settings, List<BrokerNode> set) {
        List<Advice> found = new ArrayList<>();
        if (isOn(settings, FORCED_DELETION)) {
            found.add(note("full-disk", Map.of()));
        }
        if (UnsafeDefaults.contains(FLUSH, settings.getOrDefault(FLUSH, ""))) {
            found.add(note("flush", Map.of()));
        }
        if (!isOn(settings, "aclEnable") && !isOn(settings, "authenticationEnabled")) {
            List<String> strangers = publicAddresses(admin, broker.address(), set);
            var warning =
                    new Advice(Kind.SAFER_DEFAULT, Severity.WARNING, "public", strangers, Map.of());
            found.add(strangers.isEmpty() ? note("addresses", Map.of()) : warning);
        }
        if (isOn(settings, "enableControllerMode")
                && set.size() >= 3
                && "1".equals(settings.getOrDefault("minInSyncReplicas", "1"))) {
            found.add(note("two-copies", Map.of()));
        }
        String store = settings.getOrDefault("storePathRootDir", "~/store");
        found.add(note("store-path", Map.of("path", store)));
        Stream.of("folders", "new-group", "filters", "timers", "commands")
                .forEach(it -> found.add(note(it, Map.of())));
        return found;
    }

    private static boolean isOn(Map<String, String> settings, String key) {
        return "true".equals(settings.get(key));
    }

    private static Advice note(String name, Map<String, String> texts) {
        return new Advice(Kind.SAFER_DEFAULT, Severity.NOTE, name, List.of(), texts);
    }

    /** Of the members, and of the clients that are connected and that the broker names. */
    private static List<String> publicAddresses(
            AdminClient admin, String broker, List<BrokerNode> set) {
        List<String> peers = new ArrayList<>(set.stream().map(BrokerNode::address).toList());
        Asked.of(broker, () -> admin.cluster().producers(broker).values())
                .answer()
                .orElse(List.of())
                .forEach(group -> group.forEach(it -> peers.add(it.remoteAddress())));
        Asked.of(broker, () -> consumers(admin, broker)).answer().ifPresent(peers::addAll);
        return peers.stream()
                .map(it -> it.replaceAll("^.*/|[\\[\\]]|(%\\w+]?)?:\\d+$", ""))
                .filter(SaferDefaults::isPublic)
                .distinct()
                .sorted()
                .toList();
    }

    private static List<String> consumers(AdminClient admin, String broker) {
        return admin.cluster().contents(broker).groups().keySet().stream()
                .flatMap(it -> admin.groups().members(broker, it).stream())
                .flatMap(it -> it.connectionSet().stream())
                .map(ClientConnection::clientAddr)
                .toList();
    }

    private static boolean isPublic(String host) {
        try {
            return !ClientAddresses.USUAL.contains(IpAddress.parse(host));
        } catch (MqException e) {
            return false; // a host name, which may mean another address on the broker's machine
        }
    }
}
