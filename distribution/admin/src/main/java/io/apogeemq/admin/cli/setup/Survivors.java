package io.apogeemq.admin.cli.setup;

import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cluster.Asked;
import io.apogeemq.admin.cluster.SettingValue;
import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.admin.operations.UnsafeDefaults;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.Users;
import io.apogeemq.common.access.Secret;
import io.apogeemq.common.access.SecretFile;
import io.apogeemq.common.config.ConfigFile;
import io.apogeemq.common.config.ConfigKey;
import io.apogeemq.common.config.ConfigSetting;
import io.apogeemq.common.config.ConfigType;
import io.apogeemq.common.config.ConfigValues;
import io.apogeemq.common.error.MqException;
import io.apogeemq.node.NodeFiles;
import io.apogeemq.node.NodeKeys;
import io.apogeemq.remoting.access.AccessConfig;
import io.apogeemq.remoting.access.KeyRing;
import io.apogeemq.remoting.protocol.controller.SyncStateData.Group;
import io.apogeemq.remoting.protocol.controller.SyncStateData.Replica;
import io.apogeemq.remoting.protocol.user.UserInfo;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * What the running nodes have. The administrator's files are from the day of initCluster, so a new
 * node gets nothing from them that the others have changed since.
 *
 * <p>Threads: confined to the main thread. Errors: {@link CommandFailed}.
 */
final class Survivors {
    /** A node derives these for each of its brokers. */
    private static final Pattern DERIVED =
            Pattern.compile(
                    "broker(Name|Id|Role|IP.)|preferredMaster|(listen|haListen|advertised)Port|(namesrv|controller)Addr|enableControllerMode|storePath.*|configBlackList|diskSpaceReserve");

    /** Other machines are no model for these, even if they agree. */
    private static final Pattern OF_MACHINE =
            Pattern.compile(
                    "(external|bind)Address|metricsPromExporterHost|zoneName|brokerElectionPriority|tls.*(Path|File)");

    /** These depend on a site's role, place or number of nodes. */
    private static final Pattern OF_SITE =
            Pattern.compile("standbyOf|siteName|regionId|brokerPermission|(minIn|in)SyncReplicas");

    private final Invocation call;
    private final Users users;
    private final List<String> masters;
    private final Map<String, Map<String, String>> settings = new LinkedHashMap<>(); // by broker
    private final Set<String> stored = new HashSet<>(); // the keys that every set has stored

    /** @param sets as the controllers know them; slaves that don't answer are left out */
    Survivors(Invocation call, Map<String, Group> sets) {
        this.call = call;
        this.users = call.admin().users();
        this.masters = mastersOf(sets);
        List<String> slaves =
                sets.values().stream()
                        .flatMap(it -> it.inSyncReplicas().stream())
                        .filter(it -> it.alive() && !masters.contains(it.brokerAddress()))
                        .map(Replica::brokerAddress)
                        .toList();
        masters.forEach(
                it ->
                        settings.put(
                                it,
                                UnsafeDefaults.removedFrom(
                                        call.admin().cluster().brokerConfig(it))));
        stored.addAll(settings.get(masters.get(0)).keySet());
        for (String master : masters) {
            stored.retainAll(
                    call.admin().cluster().storedSettings(master).orElse(Map.of()).keySet());
        }
        for (String slave : slaves) {
            Asked.of(slave, () -> call.admin().cluster().brokerConfig(slave))
                    .answer()
                    .ifPresent(it -> settings.put(slave, UnsafeDefaults.removedFrom(it)));
        }
    }

    /** At least one address. */
    static List<String> mastersOf(Map<String, Group> sets) {
        List<String> masters =
                sets.values().stream().filter(Group::hasMaster).map(Group::masterAddress).toList();
        if (masters.isEmpty()) {
            throw new CommandFailed("no master runs; start the other nodes first");
        }
        return masters;
    }

    /**
     * Brokers tell no secrets, so stale ones can only be refused.
     *
     * @param folder has the secrets of these settings
     */
    void requireSecretsOf(Path folder, ConfigValues node) {
        AccessConfig access = AccessConfig.of(node);
        if (!hasPasswordKeys(folder.resolve(NodeFiles.PASSWORD_KEY))) {
            throw stale(
                    folder.resolve(NodeFiles.PASSWORD_KEY), "lock users out, or use a retired key");
        }
        if (!hasServersSecrets(access)) {
            throw stale(folder.resolve(NodeFiles.SECRETS), "not be let in by them");
        }
        if (!masters.stream().allMatch(it -> hasFirstUser(it, access))) {
            throw stale(folder.resolve(NodeFiles.SECRETS), "bring a former first user back");
        }
    }

    private static CommandFailed stale(Path file, String harm) {
        return new CommandFailed(
                "nothing was changed: '%s' is not what the nodes have, so the new one would %s. Copy the file of a running node over it, and repeat the command"
                        .formatted(file, harm));
    }

    /** Masters may differ while a key is replaced. The file must open the passwords of all, and be that of one. */
    private boolean hasPasswordKeys(Path file) {
        var keys = new KeyRing(SecretFile.read(file), List.of());
        List<Optional<KeyRing.Opened>> samples = new ArrayList<>();
        for (String master : masters) {
            if (settings.get(master)
                    .getOrDefault("passwordKeyFile", "")
                    .endsWith(NodeFiles.PASSWORD_KEY)) {
                users.list(master, "").stream()
                        .filter(it -> !it.isLocked())
                        .map(UserInfo::username)
                        .findFirst()
                        .ifPresent(
                                it ->
                                        samples.add(
                                                keys.open(it, users.sealedPasswords(master, it))));
            }
        }
        return samples.isEmpty()
                || (samples.stream().allMatch(Optional::isPresent)
                        && samples.stream().anyMatch(it -> it.orElseThrow().isCurrent()));
    }

    /** While the secret is replaced, the others may sign with the one that the file lacks. */
    private boolean hasServersSecrets(AccessConfig access) {
        return (access.secondInnerCredentials().isPresent()
                        || valuesOf("innerClientSecondCredentials").contains(""))
                && Stream.concat(
                                access.innerCredentials().stream(),
                                access.secondInnerCredentials().stream())
                        .allMatch(it -> isAccepted(call.adminAs(it)));
    }

    private boolean isAccepted(AdminClient signed) {
        try (signed) {
            Asked.inspections(signed).identity(masters.get(0));
            return true;
        } catch (MqException e) {
            if (Asked.isDenial(e)) {
                return false;
            }
            throw e;
        }
    }

    /** It counts until a master has stored it. */
    private boolean hasFirstUser(String master, AccessConfig access) {
        return users.list(master, "").stream()
                .filter(it -> it.source().equals("initAuthenticationUser"))
                .allMatch(
                        user ->
                                access.initialUser()
                                        .filter(it -> it.accessKey().equals(user.username()))
                                        .filter(
                                                it ->
                                                        users.hasPassword(
                                                                master,
                                                                user.username(),
                                                                Secret.of(it.secretKey())))
                                        .isPresent());
    }

    /**
     * Returns the file with each value that all other brokers have and the node would lack. It warns of what it can't decide.
     *
     * @param node what the file means
     */
    ConfigFile settingsOver(ConfigFile file, ConfigValues node) {
        // A stored key that is not reloadable is needed at the start.
        return settingsOver(file, node, key -> stored.contains(key.name()) && key.isReloadable());
    }

    /** The same for a node of another site, where the values that this site has stored don't count. */
    ConfigFile settingsOverStandby(ConfigFile file, ConfigValues node) {
        return settingsOver(file, node, key -> OF_SITE.matcher(key.name()).matches());
    }

    private ConfigFile settingsOver(
            ConfigFile file, ConfigValues node, Predicate<ConfigKey> isLeftOut) {
        ConfigFile result = file;
        for (ConfigSetting own : node.settings()) {
            ConfigKey key = own.key();
            String name = key.name();
            List<String> theirs = valuesOf(name);
            if (!key.hasEffect()
                    || theirs.isEmpty()
                    || isLeftOut.test(key)
                    // An empty one would switch the default off.
                    || (name.equals("tlsEnable") && !theirs.contains("false"))
                    || DERIVED.matcher(name).matches()) {
                continue;
            }
            List<Object> meanings =
                    theirs.stream().map(it -> SettingValue.of(name, it)).distinct().toList();
            if (key.isSecret()
                    || key.type() == ConfigType.PATH
                    || OF_MACHINE.matcher(name).matches()) {
                if (own.text().isEmpty() && !theirs.contains("")) {
                    call.warn(
                            "The other nodes have a "
                                    + name
                                    + ". Give the new one its own before you start it.");
                }
            } else if (meanings.equals(List.of(SettingValue.of(name, own.text())))) {
                continue;
            } else if (meanings.size() == 1 && key.problemWith(theirs.get(0)).isEmpty()) {
                result = result.with(name, theirs.get(0));
                call.line("Took " + name + "=" + theirs.get(0) + " from the other nodes.");
            } else {
                call.warn(
                        "The other brokers have %s %s, and the new node would have '%s'. Set it in its %s before you start it."
                                .formatted(name, theirs, own.text(), NodeFiles.SETTINGS));
            }
        }
        return result;
    }

    /** Returns the file with the {@code stateDir} that all others have. Their folder is the one with the key. */
    ConfigFile withStateDir(ConfigFile file) {
        List<String> parents =
                valuesOf("storePathRootDir").stream()
                        .map(it -> it.replaceFirst("/" + NodeFiles.DATA + "/[^/]+$", ""))
                        .distinct()
                        .toList();
        if (parents.size() != 1
                || valuesOf("passwordKeyFile")
                        .contains(parents.get(0) + '/' + NodeFiles.PASSWORD_KEY)) {
            return file;
        }
        call.line("Took stateDir=" + parents.get(0) + " from the other nodes.");
        return file.with(NodeKeys.STATE_DIR.name(), parents.get(0));
    }

    List<String> valuesOf(String key) {
        return settings.values().stream()
                .flatMap(it -> Stream.ofNullable(it.get(key)))
                .distinct()
                .toList();
    }
}
