package io.apogeemq.broker.access;

import io.apogeemq.common.access.AddressSet;
import io.apogeemq.common.access.Secret;
import io.apogeemq.common.access.User;
import io.apogeemq.common.error.MqException;
import io.apogeemq.remoting.protocol.DataVersion;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.snakeyaml.engine.v2.nodes.Node;

/**
 * Reads RocketMQ 4's {@code plain_acl.yml}. Source: broker spec, acl, "4.x access list".
 *
 * <p>Errors: an {@link MqException} that names file and line, and quotes nothing.
 */
final class AclFileReader {
    private static final List<String> FILE_KEYS =
            List.of("accounts", "globalWhiteRemoteAddresses", "dataVersion");
    private static final List<String> ACCOUNT_KEYS =
            List.of(
                    "accessKey",
                    "secretKey",
                    "whiteRemoteAddress",
                    "admin",
                    "defaultTopicPerm",
                    "defaultGroupPerm",
                    "topicPerms",
                    "groupPerms");
    private static final List<String> VERSION_KEYS =
            List.of("counter", "timestamp", "stateVersion");

    private final YamlFile yaml;
    private final long roomBytes;

    private AclFileReader(YamlFile yaml, long roomBytes) {
        this.yaml = yaml;
        this.roomBytes = roomBytes;
    }

    /**
     * Empty if the file has only comments.
     *
     * @param roomBytes the heap that its accounts may take
     */
    static Optional<AclFile> read(
            Path path, byte[] content, long roomBytes, Consumer<String> warnings) {
        var yaml = new YamlFile(path, warnings);
        return yaml.parse(content).map(root -> new AclFileReader(yaml, roomBytes).file(path, root));
    }

    private AclFile file(Path path, Node root) {
        Map<String, Node> file = yaml.mapping(root, FILE_KEYS);
        if (file.keySet().stream().anyMatch(ACCOUNT_KEYS::contains)) {
            throw yaml.problem(
                    ACCOUNT_KEYS.stream()
                            .filter(file::containsKey)
                            .map(file::get)
                            .findFirst()
                            .orElseThrow(),
                    "this key belongs to an account: indent it");
        }
        Map<String, Account> accounts = new LinkedHashMap<>();
        long heapBytes = 0;
        for (Node node : elements(file, "accounts")) {
            Account account = account(node);
            heapBytes += account.heapBytes();
            if (heapBytes > roomBytes) {
                throw yaml.problem(
                        node,
                        "the accounts of all ACL files need more than a quarter of the heap: "
                                + YamlFile.MORE_HEAP);
            }
            if (accounts.putIfAbsent(account.name(), account) != null) {
                yaml.warn(node, "this account is ignored: an earlier one has the same accessKey");
            }
            if (accounts.size() > UserChanges.MAX_USERS) {
                throw yaml.problem(
                        node, "a file has at most " + UserChanges.MAX_USERS + " accounts");
            }
        }
        return new AclFile(
                path,
                addresses(file, "globalWhiteRemoteAddresses"),
                List.copyOf(accounts.values()),
                elements(file, "dataVersion").stream()
                        .findFirst()
                        .map(this::version)
                        .orElse(DataVersion.NONE));
    }

    private Account account(Node node) {
        Map<String, Node> in = yaml.mapping(node, ACCOUNT_KEYS);
        if (!in.containsKey("accessKey") || !in.containsKey("secretKey")) {
            throw yaml.problem(node, "this account needs an accessKey and a secretKey");
        }
        var account =
                new Account(
                        valueOr(
                                in.get("accessKey"),
                                User::requireValidName,
                                "an accessKey has 1 to "
                                        + User.MAX_NAME_CHARS
                                        + " visible characters"),
                        value(in.get("secretKey"), Secret::of),
                        addresses(in, "whiteRemoteAddress"),
                        in.containsKey("admin") && isTrue(in.get("admin")),
                        perms(in, "defaultTopicPerm", "topicPerms"),
                        perms(in, "defaultGroupPerm", "groupPerms"));
        if (account.isAdmin() && !account.isSuper()) {
            yaml.warn(
                    node,
                    "this admin is no super user, and its permissions limit it, because it has topicPerms or groupPerms");
        }
        return account;
    }

    private boolean isTrue(Node node) {
        return switch (yaml.text(node).toLowerCase(Locale.ROOT)) {
            case "true", "yes", "on" -> true;
            case "false", "no", "off" -> false;
            default -> throw yaml.problem(node, "admin is true or false");
        };
    }

    private Account.Perms perms(Map<String, Node> in, String defaultKey, String listKey) {
        Map<String, Perm> byName = new LinkedHashMap<>();
        for (Node node : elements(in, listKey)) {
            Map.Entry<String, String> entry = value(node, Perm::splitEntry);
            Perm perm = perm(node, entry.getValue());
            Perm earlier = byName.put(entry.getKey(), perm);
            if (Perm.isPattern(entry.getKey())) {
                yaml.warn(
                        node,
                        "this entry applies to nothing, as in RocketMQ 4: write whole names, or set "
                                + defaultKey);
            } else if (earlier != null && earlier != perm) {
                yaml.warn(node, "this entry replaces an earlier one for the same name");
            }
        }
        Node byDefault = in.get(defaultKey);
        return new Account.Perms(
                byDefault == null ? Perm.DENY : perm(byDefault, yaml.text(byDefault)), byName);
    }

    private Perm perm(Node node, String text) {
        Optional<Perm> known = Perm.find(text);
        if (known.isEmpty()) {
            yaml.warn(node, "this counts as DENY, as in RocketMQ 4: " + Perm.CHOICES);
        }
        return known.orElse(Perm.DENY);
    }

    private AddressSet addresses(Map<String, Node> in, String key) {
        List<String> patterns = new ArrayList<>();
        for (Node node : elements(in, key)) {
            patterns.addAll(
                    valueOr(
                                    node,
                                    AddressSet::parse,
                                    "write addresses like 10.0.0.7, 10.0.0.0/8, 10.0.*.*, 10.0.0.1-100 or 10.0.0.{1,2}; host names are not resolved")
                            .patterns());
        }
        try {
            return AddressSet.of(patterns);
        } catch (MqException tooMany) {
            throw yaml.problem(in.get(key), tooMany.getMessage());
        }
    }

    private DataVersion version(Node node) {
        Map<String, Node> in = yaml.mapping(node, VERSION_KEYS);
        return new DataVersion(0, number(in, "timestamp"), number(in, "counter"));
    }

    private long number(Map<String, Node> in, String key) {
        return in.containsKey(key)
                ? valueOr(in.get(key), Long::parseLong, key + " is a whole number")
                : 0;
    }

    private List<Node> elements(Map<String, Node> in, String key) {
        return in.containsKey(key) ? yaml.list(in.get(key)) : List.of();
    }

    /** For parsers whose errors quote nothing. */
    private <T> T value(Node node, Function<String, T> parser) {
        String text = yaml.text(node);
        try {
            return parser.apply(text);
        } catch (MqException e) {
            throw yaml.problem(node, e.getMessage());
        }
    }

    /** For the others. */
    private <T> T valueOr(Node node, Function<String, T> parser, String problem) {
        String text = yaml.text(node);
        try {
            return parser.apply(text);
        } catch (MqException | NumberFormatException e) {
            throw yaml.problem(node, problem);
        }
    }
}
