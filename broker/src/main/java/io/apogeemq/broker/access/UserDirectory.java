package io.apogeemq.broker.access;

import io.apogeemq.common.access.AccessRules;
import io.apogeemq.common.access.AddressSet;
import io.apogeemq.common.access.User;
import java.util.ArrayList;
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

    /** @param sources for each user that is not in the table, its file or {@link #INITIAL_USER} */
    record View(
            UserTable.Content table,
            List<AclFile> files,
            AccessRules rules,
            Map<String, String> sources) {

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
                new AtomicReference<>(join(UserTable.Content.empty(), outside.files().current()));
    }

    /** Hot: one volatile read. */
    AccessRules rules() {
        return view.get().rules;
    }

    View view() {
        return view.get();
    }

    void tableChanged(UserTable.Content table) {
        String before = lockedUsers();
        view.updateAndGet(old -> join(table, old.files));
        String problem = lockedUsers();
        if (!problem.isEmpty() && before.isEmpty()) {
            log.error(problem);
        }
    }

    /** Takes what the ACL files hold now. */
    void filesChanged() {
        view.updateAndGet(
                old -> {
                    List<AclFile> files = outside.files().current();
                    return files.equals(old.files) ? old : join(old.table, files);
                });
    }

    /** What to do about passwords that no key opens; empty if there are none. */
    String lockedUsers() {
        List<UserTable.Row> locked =
                view().table.rows().values().stream().filter(UserTable.Row::isLocked).toList();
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

    private View join(UserTable.Content table, List<AclFile> files) {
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
        return new View(table, files, AccessRules.of(users, AddressSet.of(white)), sources);
    }
}
