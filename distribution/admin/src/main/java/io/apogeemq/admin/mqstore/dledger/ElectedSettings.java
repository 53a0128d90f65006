package io.apogeemq.admin.mqstore.dledger;

import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.broker.BrokerConfig;
import io.apogeemq.broker.config.BrokerConfigKeys;
import io.apogeemq.common.config.ConfigException;
import io.apogeemq.common.config.ConfigFile;
import io.apogeemq.common.config.ConfigValues;
import io.apogeemq.remoting.access.AccessConfig;
import io.apogeemq.store.file.StoreLayout;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Turns the file of a DLedger member into that of a broker under our controller. As with DLedger, a
 * send is confirmed only by a majority of the group.
 *
 * <p>Threads: stateless.
 */
public final class ElectedSettings {
    /**
     * Apache's broker writes all its defaults into its file when one setting changes. Those for metrics
     * and for its own controller would switch metrics off and slow a failover down.
     */
    private static final Pattern DROPPED =
            Pattern.compile(
                    "enableDLegerCommitLog|dLeger.*|preferredLeaderId|brokerId|brokerRole|storePath.*"
                            + "|timerStopEnqueue|haMaxTimeSlaveNotCatchup|controllerHeartBeatTimeoutMills"
                            + "|metricsExporterType");

    private ElectedSettings() {}

    /**
     * Writes a new file that only its owner can read, since it may hold secrets.
     *
     * @throws CommandFailed if the file exists, or if the replica set would not work with it
     */
    public static void write(
            Path theirs, StoreLayout store, String controllers, Path ours, PrintStream out)
            throws IOException {
        MemberSettings member = new MemberSettings(theirs);
        Map<String, String> settings = new TreeMap<>(member.values());
        settings.keySet().removeIf(DROPPED.asMatchPredicate());
        Map<String, String> added = new TreeMap<>();
        added.put("enableControllerMode", "true");
        added.put("controllerAddr", controllers);
        added.put("minInSyncReplicas", Integer.toString(member.group().size() / 2 + 1));
        added.put("storePathRootDir", store.rootDir().toAbsolutePath().toString());
        added.put("storePathCommitLog", store.commitLogDir().toAbsolutePath().toString());
        settings.putAll(added);

        ConfigFile file = ConfigFile.parse(ours.toString(), "");
        for (var setting : settings.entrySet()) {
            file = file.with(setting.getKey(), setting.getValue());
        }
        check(file, theirs);
        create(ours);
        Files.writeString(ours, file.text());

        member.values().keySet().stream()
                .filter(key -> !settings.containsKey(key))
                .sorted()
                .forEach(key -> out.println("left out " + key));
        added.forEach((key, value) -> out.println("set " + key + '=' + value));
        out.println("wrote " + ours);
    }

    private static void check(ConfigFile file, Path theirs) {
        String advice = ". Change a copy of '" + theirs + "', and give that to -c";
        ConfigValues values;
        try {
            values = BrokerConfigKeys.SCHEMA.resolver().file(file).resolve();
            BrokerConfig.of(values, Optional.empty(), Path.of(""));
        } catch (ConfigException e) {
            throw new CommandFailed("our broker would not start: " + e.getMessage() + advice);
        }
        AccessConfig access = AccessConfig.of(values);
        if (access.isEnabled()
                && access.innerCredentials().isEmpty()
                && access.trustedServerAddresses().isEmpty()) {
            throw new CommandFailed(
                    "the members need the same innerClientAuthenticationCredentials to copy from each other"
                            + advice);
        }
        if (access.isEnabled() && !access.aclEnable() && access.initialUser().isEmpty()) {
            throw new CommandFailed(
                    "nobody could import the users without initAuthenticationUser" + advice);
        }
    }

    private static void create(Path file) throws IOException {
        if (Files.exists(file)) {
            throw new CommandFailed("'" + file + "' exists: move it away, or name another file");
        }
        if (file.getFileSystem().supportedFileAttributeViews().contains("posix")) {
            Files.createFile(
                    file,
                    PosixFilePermissions.asFileAttribute(
                            PosixFilePermissions.fromString("rw-------")));
        }
    }
}
