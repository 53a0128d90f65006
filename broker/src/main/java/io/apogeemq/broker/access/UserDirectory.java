package io.apogeemq.broker.access;

import io.apogeemq.common.access.AccessRules;
import io.apogeemq.common.access.AddressSet;
import io.apogeemq.common.access.Rule;
import io.apogeemq.common.access.User;
import io.apogeemq.remoting.access.Administrator;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * All users of a broker. For one name the table comes first, also with a deletion; then the initial user; then the ACL
 * files.
 *
 * <p>Threads: safe for any thread.
 */
final class UserDirectory {
    private static final Logger log = LoggerFactory.getLogger(UserDirectory.class);

    static final String INITIAL_USER = "initAuthenticationUser";

    /**
     * @param sources for each user that is not in the table, its file or {@link #INITIAL_USER}
     * @param unstored changes of super users that the table still lacks
     * @param inForce the rules with those changes
     */
    record View(
            UserTable.Content table,
            List<AclFile> files,
            AccessRules rules,
            Map<String, String> sources,
            List<Administrator> unstored,
            AccessRules inForce) {

        /** Empty for a user of the table. */
        String sourceOf(String name) {
            return sources.getOrDefault(name, "");
        }
    }

    private final UserSources outside;
    private final AtomicReference<View> view;

    UserDirectory(UserSources outside) {
        this.outside = outside;
        this.view =
                new AtomicReference<>(
                        join(UserTable.Content.empty(), outside.files().current(), List.of()));
    }

    /** Hot: one volatile read. */
    AccessRules rules() {
        return view.get().inForce;
    }

    View view() {
        return view.get();
    }

    void tableChanged(UserTable.Content table, Collection<String> names) {
        String before = lockedUsers();
        view.updateAndGet(old -> updated(old, table, names));
        String problem = lockedUsers();
        if (!problem.isEmpty() && before.isEmpty()) {
            log.error(problem);
        }
    }

    /** Lets changes count before they are stored, so that a full disk or a missing slave keeps no old password alive. */
    void anticipate(List<Administrator> changes) {
        view.updateAndGet(
                old ->
                        changes.equals(old.unstored)
                                ? old
                                : viewOf(old.table, old.files, old.rules, old.sources, changes));
    }

    /** Takes what the ACL files hold now. */
    void filesChanged() {
        view.updateAndGet(
                old -> {
                    List<AclFile> files = outside.files().current();
                    return files.equals(old.files) ? old : join(old.table, files, old.unstored);
                });
    }

    /** What to do about passwords that no key opens; empty if there are none. */
    String lockedUsers() {
        List<UserTable.Row> locked =
                view().table.watched().values().filter(UserTable.Row::isLocked).toList();
        return locked.isEmpty()
                ? ""
                : "no key of this broker opens the passwords of "
                        + locked.size()
                        + " user(s), such as '"
                        + locked.get(0).user().name()
                        + "', so they are refused: restart with the "
                        + UserSources.KEY_SETTINGS
                        + " that the master had when they were set, or set new ones with 'mqadmin updateUser'";
    }

    /** Touches only these users, unless one of them moves between the table and the settings or files. */
    private View updated(View old, UserTable.Content table, Collection<String> names) {
        AccessRules rules = old.rules;
        for (String name : names) {
            if (old.sources.containsKey(name)
                    || (!table.overrules(name) && outside.defines(name))) {
                return join(table, old.files, old.unstored);
            }
            rules = rules.with(name, table.row(name).map(UserTable.Row::user));
        }
        return viewOf(table, old.files, rules, old.sources, old.unstored);
    }

    private View join(UserTable.Content table, List<AclFile> files, List<Administrator> changes) {
        List<User> users = new ArrayList<>();
        table.rows().values().forEach(row -> users.add(row.user()));
        Map<String, String> sources = new HashMap<>();
        Optional<User> initial = outside.initialUser().filter(it -> !table.overrules(it.name()));
        initial.ifPresent(
                user -> {
                    users.add(user);
                    sources.put(user.name(), INITIAL_USER);
                });
        List<String> white = new ArrayList<>();
        for (AclFile file : files) {
            for (Account account : file.accounts()) {
                if (!table.overrules(account.name())
                        && sources.putIfAbsent(account.name(), file.path().toString()) == null) {
                    users.add(
                            outside.isMigrating()
                                    ? account.withoutWhiteAddresses().toUser()
                                    : account.toUser());
                }
            }
            white.addAll(outside.isMigrating() ? List.of() : file.whiteAddresses().patterns());
        }
        return viewOf(table, files, AccessRules.of(users, AddressSet.of(white)), sources, changes);
    }

    private static View viewOf(
            UserTable.Content table,
            List<AclFile> files,
            AccessRules rules,
            Map<String, String> sources,
            List<Administrator> changes) {
        List<Administrator> unstored = changes.stream().filter(table::isBehind).toList();
        return new View(table, files, rules, sources, unstored, changed(rules, unstored));
    }

    private static AccessRules changed(AccessRules rules, List<Administrator> changes) {
        AccessRules changed = rules;
        for (Administrator next : changes) {
            List<Rule> own = rules.user(next.name()).map(User::rules).orElse(List.of());
            var user =
                    new User(
                            next.name(),
                            next.secrets(),
                            next.type(),
                            next.isEnabled(),
                            own,
                            AddressSet.NONE);
            changed =
                    changed.with(
                            next.name(), next.isDeleted() ? Optional.empty() : Optional.of(user));
        }
        return changed;
    }
}
