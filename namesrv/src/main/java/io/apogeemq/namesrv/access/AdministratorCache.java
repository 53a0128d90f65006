package io.apogeemq.namesrv.access;

import io.apogeemq.common.access.AccessRules;
import io.apogeemq.common.access.AddressSet;
import io.apogeemq.common.access.Secret;
import io.apogeemq.common.access.User;
import io.apogeemq.common.error.MqException;
import io.apogeemq.common.io.AtomicFile;
import io.apogeemq.remoting.access.AccessConfig;
import io.apogeemq.remoting.access.AccessKeys;
import io.apogeemq.remoting.access.Administrator;
import io.apogeemq.remoting.access.AdministratorReport;
import io.apogeemq.remoting.access.KeyRing;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.guard.AdministratorVersions;
import io.apogeemq.remoting.protocol.guard.AdministratorVersions.Entry;
import io.apogeemq.remoting.server.Reply;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The super users that masters have told this server: for each cluster and name, the newest.
 *
 * <p>Passwords stay in memory. A file notes only names and versions. After a restart, it keeps the settings and
 * outdated masters from bringing an old password back. The server also works without that file.
 *
 * <p>Threads: safe for any thread; only {@link #rules} is for io threads.
 */
public final class AdministratorCache {
    private static final Logger log = LoggerFactory.getLogger(AdministratorCache.class);

    /** In all clusters together, with the deleted ones. */
    private static final int MAX_NAMES = 4096;

    private record Key(String cluster, String name) {}

    private record Told(String brokerName, Administrator user) {}

    private final KeyRing keys;
    private final AtomicFile file;
    private final Optional<User> initialUser;
    private final Map<Key, Long> highest = new LinkedHashMap<>(); // guarded by this
    private final Map<Key, Told> told = new LinkedHashMap<>(); // guarded by this
    private Map<Key, Long> saved = Map.of(); // guarded by this
    private boolean hasWarned; // guarded by this
    private volatile boolean isExempt;
    private volatile AccessRules rules;

    public AdministratorCache(AccessConfig config, Path file) {
        this.keys = AdministratorReport.keysOf(config);
        this.file = new AtomicFile(file);
        this.isExempt = !config.isEnabled();
        boolean knowsItsPast = isExempt || load();
        this.initialUser =
                config.initialUser()
                        .filter(it -> knowsItsPast)
                        .map(it -> User.superUser(it.accessKey(), Secret.of(it.secretKey())));
        this.rules = join();
    }

    public AccessRules rules() {
        return rules;
    }

    /** The server takes its users from elsewhere. */
    public void retire() {
        isExempt = true;
    }

    /** SHARE_ADMINISTRATORS (30128). */
    public void share(RemotingCommand request, Reply reply) {
        if (isExempt) {
            reply.succeed(CommandHeader.EMPTY);
            return;
        }
        Optional<AdministratorReport> report = AdministratorReport.open(request.bodyBytes(), keys);
        if (report.isEmpty()) {
            throw RequestRefused.illegalOperation(
                    "the super users can't be read; give all servers the same "
                            + AccessKeys.INNER_CREDENTIALS);
        }
        reply.succeed(CommandHeader.EMPTY, merge(report.get()).seal(keys));
    }

    /** GET_ADMINISTRATORS (30129). */
    public synchronized void versions(RemotingCommand request, Reply reply) {
        reply.succeedWith(versionsOf(told.keySet()));
    }

    /** Returns the newest that is known of the report's cluster. */
    synchronized AdministratorReport merge(AdministratorReport report) {
        Map<Key, Told> before = Map.copyOf(told);
        // A first user that was never stored ends when it leaves the broker's settings.
        told.entrySet()
                .removeIf(
                        it ->
                                it.getKey().cluster().equals(report.cluster())
                                        && it.getValue().brokerName().equals(report.brokerName())
                                        && it.getValue().user().version()
                                                == Administrator.FROM_SETTINGS);
        for (Administrator user : report.administrators()) {
            var key = new Key(report.cluster(), user.name());
            if (isNewest(key, user.version(), report.brokerName())) {
                highest.put(key, user.version());
                told.put(key, new Told(report.brokerName(), user));
            }
        }
        if (!told.equals(before)) {
            rules = join();
        }
        if (!highest.equals(saved)) {
            save();
        }
        List<Administrator> newest =
                told.entrySet().stream()
                        .filter(it -> it.getKey().cluster().equals(report.cluster()))
                        .map(it -> it.getValue().user())
                        .toList();
        long highestVersion =
                highest.entrySet().stream()
                        .filter(it -> it.getKey().cluster().equals(report.cluster()))
                        .mapToLong(Map.Entry::getValue)
                        .max()
                        .orElse(0);
        return new AdministratorReport(
                report.cluster(), report.brokerName(), newest, highestVersion);
    }

    /** Of equal versions the first teller's counts, so that the password does not change back and forth. */
    private boolean isNewest(Key key, long version, String brokerName) {
        Long known = highest.get(key);
        if (known == null) {
            return highest.size() < MAX_NAMES;
        }
        boolean isOfAnother =
                told.containsKey(key) && !told.get(key).brokerName().equals(brokerName);
        return isOfAnother ? version > known : version >= known;
    }

    private AccessRules join() {
        Map<String, Set<Secret>> secrets = new HashMap<>();
        for (Told one : told.values()) {
            if (one.user().mayAdminister()) {
                secrets.computeIfAbsent(one.user().name(), name -> new LinkedHashSet<>())
                        .addAll(one.user().secrets());
            }
        }
        List<User> users = new ArrayList<>();
        secrets.forEach((name, all) -> users.add(User.superUser(name, all.toArray(Secret[]::new))));
        initialUser
                .filter(
                        user ->
                                highest.keySet().stream()
                                        .noneMatch(it -> it.name().equals(user.name())))
                .ifPresent(users::add);
        return AccessRules.of(users, AddressSet.NONE);
    }

    private AdministratorVersions versionsOf(Set<Key> names) {
        return new AdministratorVersions(
                isExempt,
                names.stream()
                        .map(it -> new Entry(it.cluster(), it.name(), highest.get(it)))
                        .toList());
    }

    private boolean load() {
        try {
            List<Entry> entries =
                    file.read(content -> true)
                            .map(it -> WireJson.read(it, AdministratorVersions.class).entries())
                            .orElse(List.of());
            entries.forEach(it -> highest.put(new Key(it.cluster(), it.name()), it.version()));
            saved = Map.copyOf(highest);
            return true;
        } catch (IOException | MqException e) {
            log.warn(
                    "users are refused until a master tells them file={} problem={}",
                    file.path(),
                    e.toString());
            return false;
        }
    }

    private void save() {
        try {
            file.replace(versionsOf(highest.keySet()).toJson());
            saved = Map.copyOf(highest);
        } catch (IOException e) {
            if (!hasWarned) {
                log.warn(
                        "a restart could bring an old password back; make the folder writable file={} problem={}",
                        file.path(),
                        e.toString());
            }
            hasWarned = true;
        }
    }
}
