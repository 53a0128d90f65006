package io.apogeemq.broker.access;

import io.apogeemq.broker.config.UserKeys;
import io.apogeemq.common.access.AccessRules;
import io.apogeemq.common.access.AddressSet;
import io.apogeemq.common.access.Secret;
import io.apogeemq.common.access.SecretFile;
import io.apogeemq.common.access.User;
import io.apogeemq.common.config.ConfigException;
import io.apogeemq.common.config.ConfigKey;
import io.apogeemq.common.config.ConfigValues;
import io.apogeemq.common.error.ErrorCategory;
import io.apogeemq.common.error.MqException;
import io.apogeemq.remoting.access.AccessConfig;
import io.apogeemq.remoting.access.KeyRing;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * What a broker knows of users outside its store: the initial user, the ACL files, and the keys of passwords. It is read
 * once, so a file that has an error later can't keep the broker from changing its role.
 *
 * <p>Threads: safe for any thread.
 */
public final class UserSources {
    static final String KEY_SETTINGS =
            "passwordKeyFile, innerClientAuthenticationCredentials or initAuthenticationUser";
    static final int MAX_KEYS = 4;

    private static final int MIN_KEY_CHARS = 16;

    private final Optional<User> initialUser;
    private final KeyRing keys;
    private final AclFiles files;
    private final boolean isMigrating;

    /** @throws ConfigException if a file is missing, or has an error */
    public UserSources(ConfigValues values) {
        this(values, AclFiles::load);
    }

    private UserSources(ConfigValues values, Function<Path, AclFiles> load) {
        AccessConfig access = AccessConfig.of(values);
        initialUser =
                access.initialUser()
                        .map(it -> User.superUser(it.accessKey(), Secret.of(it.secretKey())));
        List<Secret> derived =
                Stream.of(
                                access.innerCredentials(),
                                access.secondInnerCredentials(),
                                access.initialUser())
                        .flatMap(Optional::stream)
                        .map(it -> Secret.of(it.secretKey()))
                        .toList();
        keys =
                values.path(UserKeys.PASSWORD_KEY_FILE)
                        .map(
                                file ->
                                        reading(
                                                values,
                                                UserKeys.PASSWORD_KEY_FILE,
                                                () -> keysIn(file)))
                        .map(own -> new KeyRing(own, derived))
                        .orElseGet(() -> new KeyRing(derived, List.of()));
        isMigrating =
                !access.aclEnable()
                        && access.isEnabled()
                        && Boolean.parseBoolean(values.text(UserKeys.MIGRATE_AUTH_FROM_V1_ENABLED));
        files =
                access.aclEnable() || isMigrating
                        ? aclFiles(values, isMigrating, load)
                        : AclFiles.none();
    }

    /** Throws what the constructor would, and logs nothing. */
    public static void check(ConfigValues values) {
        new UserSources(values, AclFiles::loadQuietly);
    }

    /**
     * The accounts of an ACL file, and of the folder {@code acl} beside it, as users.
     *
     * @throws MqException if there is no file, or one has an error
     */
    public static AccessRules accountsOf(Path main) {
        List<AclFile> files = AclFiles.loadQuietly(main).current();
        Map<String, User> users = new LinkedHashMap<>();
        files.forEach(
                file -> file.accounts().forEach(it -> users.putIfAbsent(it.name(), it.toUser())));
        return AccessRules.of(
                List.copyOf(users.values()),
                AddressSet.of(
                        files.stream()
                                .flatMap(it -> it.whiteAddresses().patterns().stream())
                                .toList()));
    }

    private static List<Secret> keysIn(Path file) {
        List<Secret> keys = SecretFile.read(file);
        if (keys.isEmpty()
                || keys.size() > MAX_KEYS
                || keys.stream().anyMatch(it -> it.reveal().length() < MIN_KEY_CHARS)) {
            throw new MqException(
                    ErrorCategory.CALLER,
                    "'%s' needs 1 to %d lines of at least %d characters; 'openssl rand -base64 32' makes one"
                            .formatted(file, MAX_KEYS, MIN_KEY_CHARS));
        }
        return keys;
    }

    private static AclFiles aclFiles(
            ConfigValues values, boolean isOptional, Function<Path, AclFiles> load) {
        Path main = values.path(UserKeys.PLAIN_ACL_FILE).orElseGet(UserSources::usualAclFile);
        return isOptional && !AclFiles.areAt(main)
                ? AclFiles.none()
                : reading(values, UserKeys.PLAIN_ACL_FILE, () -> load.apply(main));
    }

    /** In this installation, or in the one of RocketMQ that it replaces. */
    private static Path usualAclFile() {
        List<Path> places =
                Stream.of(
                                System.getProperty("apogeemq.home"),
                                System.getProperty("rocketmq.home.dir"),
                                System.getenv("ROCKETMQ_HOME"))
                        .filter(Objects::nonNull)
                        .map(home -> Path.of(home, "conf", "plain_acl.yml"))
                        .toList();
        return places.stream()
                .filter(AclFiles::areAt)
                .findFirst()
                .or(() -> places.stream().findFirst())
                .orElse(Path.of("conf", "plain_acl.yml"));
    }

    private static <T> T reading(ConfigValues values, ConfigKey key, Supplier<T> read) {
        try {
            return read.get();
        } catch (MqException e) {
            throw values.refusal(key, e.getMessage());
        }
    }

    Optional<User> initialUser() {
        return initialUser;
    }

    KeyRing keys() {
        return keys;
    }

    AclFiles files() {
        return files;
    }

    /** Whether the accounts of the files move into the table. As in RocketMQ 5, white addresses don't count then. */
    boolean isMigrating() {
        return isMigrating;
    }

    /** Whether settings or files have a user of this name. */
    boolean defines(String name) {
        return initialUser.filter(it -> it.name().equals(name)).isPresent()
                || files.current().stream().anyMatch(file -> file.account(name).isPresent());
    }
}
