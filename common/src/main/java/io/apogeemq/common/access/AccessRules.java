package io.apogeemq.common.access;

import static java.util.Objects.requireNonNull;

import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * All users of a server at one moment. A change makes a new snapshot, and every request reads the newest, so a revoked user
 * loses the rights of open connections at once. What was derived from a snapshot holds while the snapshot is the same object.
 *
 * <pre>
 * 1  a white address may do everything, without a name
 * 2  an unknown or disabled user may do nothing, a super user everything
 * 3  of the custom rules that match action, resource and address, the most specific decides:
 *    Topic:orders, then Topic:orders*, Topic:o*, Topic:* and *; at equal rank Deny wins
 * 4  if none matches, the default rules, likewise
 * 5  if none matches, the request is denied
 * </pre>
 *
 * <p>Threads: immutable. Lookups and {@link #allows} allocate nothing.
 */
public final class AccessRules {
    /** Knows nobody, and so denies everything. */
    public static final AccessRules NONE = of(List.of(), AddressSet.NONE);

    private final NameMap<User> users;
    private final AddressSet whiteAddresses;

    private AccessRules(NameMap<User> users, AddressSet whiteAddresses) {
        this.users = users;
        this.whiteAddresses = requireNonNull(whiteAddresses, "whiteAddresses");
    }

    /** @param users of several with one name, the first counts */
    public static AccessRules of(Collection<User> users, AddressSet whiteAddresses) {
        NameMap<User> byName = NameMap.empty();
        for (User user : users) {
            if (byName.find(user.name()).isEmpty()) {
                byName = byName.with(user.name(), Optional.of(user));
            }
        }
        return new AccessRules(byName, whiteAddresses);
    }

    /** The next snapshot, which has this user under the name, or none. It shares all other users with this one. */
    public AccessRules with(String name, Optional<User> user) {
        return new AccessRules(users.with(name, user), whiteAddresses);
    }

    /** Also finds a disabled user. */
    public Optional<User> user(String name) {
        return users.find(name);
    }

    /** By name. */
    public List<User> users() {
        return users.values().toList();
    }

    /** Who needs neither a name nor a signature: RocketMQ 4's {@code globalWhiteRemoteAddresses}. */
    public AddressSet whiteAddresses() {
        return whiteAddresses;
    }

    /** Decides for a user of this snapshot, whose signature the caller has checked. Hot. */
    public boolean allows(
            User user, Action action, ResourceType type, String name, IpAddress from) {
        return whiteAddresses.contains(from) || user.allows(action, type, name, from);
    }

    /** The same with the reason. */
    public Verdict decide(
            User user, Action action, ResourceType type, String name, IpAddress from) {
        return whiteAddresses.contains(from)
                ? Verdict.WHITE_ADDRESS
                : user.decide(action, type, name, from);
    }

    /** The same for a name that may be unknown. */
    public Verdict decide(
            String userName, Action action, ResourceType type, String name, IpAddress from) {
        Optional<User> user = user(userName);
        if (user.isPresent()) {
            return decide(user.get(), action, type, name, from);
        }
        return whiteAddresses.contains(from) ? Verdict.WHITE_ADDRESS : Verdict.UNKNOWN_USER;
    }
}
