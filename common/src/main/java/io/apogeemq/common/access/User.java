package io.apogeemq.common.access;

import static java.util.Objects.requireNonNull;

import java.util.List;

/**
 * Someone who signs requests, and the rules for them. The name is RocketMQ's access key.
 *
 * <p>Threads: immutable.
 */
public final class User {
    /** Longest name. */
    public static final int MAX_NAME_CHARS = 255;

    private final String name;
    private final List<Secret> secrets;
    private final UserType type;
    private final boolean isEnabled;
    private final List<Rule> rules;
    private final AddressSet whiteAddresses;
    private final RuleIndex custom;
    private final RuleIndex defaults;

    /**
     * @param secrets the current one, and during a rotation the previous one; without any, no signature is valid
     * @param whiteAddresses from where a request needs the name but no signature
     */
    public User(
            String name,
            List<Secret> secrets,
            UserType type,
            boolean isEnabled,
            List<Rule> rules,
            AddressSet whiteAddresses) {
        this.name = requireValidName(name);
        this.secrets = List.copyOf(secrets);
        this.type = requireNonNull(type, "type");
        this.isEnabled = isEnabled;
        this.rules = List.copyOf(rules);
        this.whiteAddresses = requireNonNull(whiteAddresses, "whiteAddresses");
        this.custom = new RuleIndex(this.rules, PolicyType.CUSTOM);
        this.defaults = new RuleIndex(this.rules, PolicyType.DEFAULT);
    }

    /** An enabled user who may do everything. */
    public static User superUser(String name, Secret... secrets) {
        return new User(name, List.of(secrets), UserType.SUPER, true, List.of(), AddressSet.NONE);
    }

    /** An enabled user who may do what the rules allow. */
    public static User normal(String name, Secret secret, Rule... rules) {
        return new User(
                name, List.of(secret), UserType.NORMAL, true, List.of(rules), AddressSet.NONE);
    }

    /** Returns the name, or throws if no user can have it. */
    public static String requireValidName(String name) {
        if (name.isEmpty()
                || name.length() > MAX_NAME_CHARS
                || !name.equals(name.strip())
                || !Words.isVisible(name.replace(" ", ""))) {
            throw Words.invalid(
                    Words.quote(name)
                            + " is no user name: use 1 to "
                            + MAX_NAME_CHARS
                            + " visible characters");
        }
        return name;
    }

    public String name() {
        return name;
    }

    /** A signature with any of them is valid. The current one comes first. */
    public List<Secret> secrets() {
        return secrets;
    }

    public UserType type() {
        return type;
    }

    public boolean isSuper() {
        return type == UserType.SUPER;
    }

    /** A disabled user is refused, whatever its type and rules. */
    public boolean isEnabled() {
        return isEnabled;
    }

    /** In the order in which they were given. */
    public List<Rule> rules() {
        return rules;
    }

    /** From where a request needs this user's name but no signature: RocketMQ 4's {@code whiteRemoteAddress}. */
    public AddressSet whiteAddresses() {
        return whiteAddresses;
    }

    /** The rules that match a request, the deciding one first. */
    public List<Rule> matching(Action action, ResourceType on, String resource, IpAddress from) {
        return rules.stream()
                .filter(rule -> rule.matches(action, on, resource, from))
                .sorted(RuleIndex.PRECEDENCE)
                .toList();
    }

    Verdict decide(Action action, ResourceType on, String resource, IpAddress from) {
        if (!isEnabled) {
            return Verdict.DISABLED;
        }
        if (isSuper()) {
            return Verdict.SUPER_USER;
        }
        Rule rule = decidingOrNull(action, on, resource, from);
        return rule == null ? Verdict.NO_RULE : Verdict.by(rule);
    }

    boolean allows(Action action, ResourceType on, String resource, IpAddress from) {
        if (!isEnabled || isSuper()) {
            return isEnabled;
        }
        Rule rule = decidingOrNull(action, on, resource, from);
        return rule != null && rule.decision() == Decision.ALLOW;
    }

    private Rule decidingOrNull(Action action, ResourceType on, String resource, IpAddress from) {
        Rule rule = custom.decidingOrNull(action, on, resource, from);
        return rule != null ? rule : defaults.decidingOrNull(action, on, resource, from);
    }

    @Override
    public String toString() {
        return "User:" + name;
    }
}
