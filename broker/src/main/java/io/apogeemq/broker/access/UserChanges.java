package io.apogeemq.broker.access;

import io.apogeemq.broker.state.Confirmations;
import io.apogeemq.broker.state.StateEntry;
import io.apogeemq.broker.state.StateFeature;
import io.apogeemq.broker.state.StateJournal;
import io.apogeemq.common.access.Rule;
import io.apogeemq.common.access.Secret;
import io.apogeemq.common.access.User;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.remoting.access.Administrator;
import io.apogeemq.remoting.access.KeyRing;
import io.apogeemq.remoting.code.Reason;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.server.Reply;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Changes the table of users through the journal, within its limits.
 *
 * <p>The initial user, and accounts that are migrated, enter the table with the first change. A start must not write
 * them: a master that has lost its store would bring back users that its slaves know to be deleted.
 *
 * <p>Threads: admin.
 */
final class UserChanges {
    private static final Logger log = LoggerFactory.getLogger(UserChanges.class);

    static final int MAX_USERS = 10_000;

    /** So that a list of all rules fits into one response. */
    static final int MAX_TABLE_BYTES = 8 << 20;

    /** What a request does with one user. */
    record Change(List<StateEntry> entries, String warning) {
        static Change to(StoredUser user) {
            return new Change(List.of(UserTable.entry(user)), "");
        }

        Change warning(String text) {
            return new Change(entries, text);
        }

        static Change none(String warning) {
            return new Change(List.of(), warning);
        }
    }

    private final UserDirectory directory;
    private final UserSources outside;
    private final Administrators administrators;
    private final StateJournal journal;
    private final Confirmations confirmations;
    private final UserTable table;
    private final Clock clock;
    private volatile OptionalLong changedNanos = OptionalLong.empty();
    private volatile OptionalLong refusedNanos = OptionalLong.empty();

    UserChanges(
            UserDirectory directory,
            UserSources outside,
            Administrators administrators,
            StateFeature state,
            UserTable table,
            Clock clock) {
        this.table = table;
        this.clock = clock;
        this.directory = directory;
        this.outside = outside;
        this.administrators = administrators;
        this.journal = state.journal();
        this.confirmations = state.confirmations();
    }

    /**
     * Makes a change, and answers when it is confirmed. A repeated one writes nothing, but also waits
     * until the first is confirmed.
     *
     * @param plan no other change comes in between
     */
    void make(Reply reply, Function<UserDirectory.View, Change> plan) {
        AtomicReference<String> warning = new AtomicReference<>();
        try {
            confirmations.requireReplicas();
            journal.change(
                    () -> {
                        UserDirectory.View view = directory.view();
                        Change change = plan.apply(view);
                        warning.set(change.warning);
                        return entriesOf(view, change, reply.rights().isSuperUser());
                    });
        } catch (RequestRefused e) {
            if (e.responseCode() == ResponseCode.SERVICE_NOT_AVAILABLE
                    || Reason.TOO_FEW_REPLICAS.begins(e.getMessage())) {
                refusedNanos = OptionalLong.of(clock.nanoTime());
            }
            throw e;
        }
        Optional<String> own = Optional.of(warning.get()).filter(it -> !it.isEmpty());
        Confirmations.answer(
                confirmations.confirm().thenApply(it -> it.or(() -> own)), reply, new byte[0]);
    }

    private List<StateEntry> entriesOf(
            UserDirectory.View view, Change change, boolean isByAdministrator) {
        if (change.entries.isEmpty()) {
            return List.of();
        }
        requireRoom(view.table(), change.entries);
        List<StateEntry> entries = adoptions(view);
        for (StateEntry entry : change.entries) {
            if (!view.table().has(entry)) {
                List<StateEntry> written = administrators.versioned(view.table(), entry);
                // A user's own change keeps the version, so it overrules no missed revocation.
                UserVersion version =
                        isByAdministrator
                                ? versionFor(view, entry)
                                : view.table().versionOf(entry.key());
                entries.addAll(UserTable.dated(written, version));
            }
        }
        changedNanos = OptionalLong.of(clock.nanoTime());
        return entries;
    }

    /** Raises the version of what an entry changes. */
    private UserVersion versionFor(UserDirectory.View view, StateEntry entry) {
        String name = entry.key();
        UserVersion old = view.table().versionOf(name);
        long next = administrators.versionAfter(old.highest());
        Optional<User> before = view.rules().user(name);
        if (before.isEmpty() || UserTable.isDeletion(entry)) {
            return new UserVersion(name, next, next);
        }
        StoredUser stored = StoredUser.read(WireJson.object(entry.value()));
        User after =
                stored.toUser(
                        outside.keys()
                                .open(name, stored.sealed())
                                .map(KeyRing.Opened::secrets)
                                .orElse(List.of()));
        return new UserVersion(
                name,
                Administrator.of(after, 0).isLike(Administrator.of(before.get(), 0))
                        ? old.account()
                        : next,
                after.rules().equals(before.get().rules()) ? old.rules() : next);
    }

    boolean hasChangedWithin(Duration time) {
        return changedNanos.stream().anyMatch(it -> clock.nanoTime() - it < time.toNanos());
    }

    /** Whether it has refused a change that the other sets may take: for lack of replicas, or of room. */
    boolean hasRefusedWithin(Duration time) {
        return refusedNanos.stream().anyMatch(it -> clock.nanoTime() - it < time.toNanos());
    }

    /** Notes the highest version of another replica set, whose clock may be ahead. */
    void hearVersion(long version) {
        administrators.hearVersion(version);
    }

    /** Makes the changes that only another replica set has got. They count even if the log takes nothing, as on a slave or a full disk. */
    void takeOver(String set, Function<UserTable.Content, List<StateEntry>> missed) {
        journal.read(
                () -> {
                    List<StateEntry> entries = missed.apply(directory.view().table());
                    if (entries.isEmpty()) {
                        return false;
                    }
                    try {
                        journal.change(() -> entries);
                    } catch (RequestRefused e) {
                        journal.changeLocally(table, () -> table.apply(entries, 0));
                    }
                    log.info(
                            "took over the newer users of another replica set set={} users={}",
                            set,
                            entries.stream().map(StateEntry::key).distinct().count());
                    return true;
                });
    }

    /**
     * The user that a request may change.
     *
     * @throws RequestRefused if there is none, or an ACL file defines it
     */
    StoredUser existing(UserDirectory.View view, String name) {
        User user = known(view, name);
        if (!view.sourceOf(name).isEmpty() && !isAdopted(view.sourceOf(name))) {
            throw RequestRefused.illegalOperation(
                    "user '"
                            + name
                            + "' is an account of '"
                            + view.sourceOf(name)
                            + "': change it in that file");
        }
        return stored(view, user);
    }

    static User known(UserDirectory.View view, String name) {
        return view.rules()
                .user(name)
                .orElseThrow(
                        () ->
                                new RequestRefused(
                                        ResponseCode.USER_NOT_EXIST,
                                        "user '"
                                                + name
                                                + "' does not exist: create it with 'mqadmin createUser'"));
    }

    /** A user as the table has it, or would have it. */
    StoredUser stored(UserDirectory.View view, User user) {
        return view.table()
                .row(user.name())
                .map(UserTable.Row::stored)
                .orElseGet(
                        () ->
                                new StoredUser(
                                        user.name(),
                                        seal(user.name(), user.secrets()),
                                        user.type(),
                                        user.isEnabled(),
                                        user.rules()));
    }

    List<String> seal(String name, List<Secret> secrets) {
        if (!outside.keys().canSeal()) {
            throw RequestRefused.illegalOperation(
                    "this broker has no key to encrypt passwords with: set "
                            + UserSources.KEY_SETTINGS
                            + ", the same on its slaves, and restart");
        }
        return outside.keys().seal(name, secrets);
    }

    /** Seals passwords for the keys that this master has now. Nobody waits for it: the former keys stay valid until then. */
    void sealAgain() {
        if (rowsToSeal().isEmpty()) {
            return;
        }
        try {
            journal.change(() -> rowsToSeal().stream().map(this::sealedAgain).toList());
            log.info("the passwords of users are encrypted with this broker's present keys");
        } catch (RequestRefused e) {
            log.debug("passwords are encrypted again later problem={}", e.getMessage());
        }
    }

    /** Stores the changes of super users that only other replica sets have got. */
    void catchUp() {
        List<Administrator> due = administrators.dueFor(directory.view().table());
        if (due.isEmpty()) {
            return;
        }
        directory.anticipate(due);
        try {
            confirmations.requireReplicas();
            if (journal.change(() -> administrators.missedBy(directory.view().table()))) {
                log.info("took over the newest super users of the cluster");
            }
        } catch (RequestRefused e) {
            log.debug("super users are taken over later problem={}", e.getMessage());
        }
    }

    private List<UserTable.Row> rowsToSeal() {
        return directory
                .view()
                .table()
                .watched()
                .values()
                .filter(UserTable.Row::needsSealing)
                .toList();
    }

    private StateEntry sealedAgain(UserTable.Row row) {
        return UserTable.entry(
                row.stored().withSealed(seal(row.user().name(), row.user().secrets())));
    }

    private boolean isAdopted(String source) {
        return source.equals(UserDirectory.INITIAL_USER) || outside.isMigrating();
    }

    private List<StateEntry> adoptions(UserDirectory.View view) {
        List<StateEntry> entries = new ArrayList<>();
        view.sources()
                .forEach(
                        (name, source) -> {
                            if (isAdopted(source) && outside.keys().canSeal()) {
                                entries.add(UserTable.entry(stored(view, known(view, name))));
                            }
                        });
        return entries;
    }

    /** A table that is full still takes what revokes rights: deletions, and a new status, type or password. */
    private static void requireRoom(UserTable.Content table, List<StateEntry> entries) {
        for (StateEntry entry : entries) {
            if (UserTable.isDeletion(entry)) {
                continue;
            }
            Optional<UserTable.Row> row = table.row(entry.key());
            int growth = entry.value().length - row.map(UserTable.Row::bytes).orElse(0);
            if (row.isEmpty() && table.rows().size() >= MAX_USERS) {
                throw RequestRefused.illegalOperation(
                        "a broker has at most " + MAX_USERS + " users: delete some first");
            }
            if (growth > 0 && table.bytes() + growth > MAX_TABLE_BYTES && !keepsRules(row, entry)) {
                throw RequestRefused.illegalOperation(
                        "users and rules take at most "
                                + (MAX_TABLE_BYTES >> 20)
                                + " MiB: delete some, or cover many resources with a prefix like Topic:orders-*");
            }
        }
    }

    private static boolean keepsRules(Optional<UserTable.Row> row, StateEntry entry) {
        List<Rule> rules = StoredUser.read(WireJson.object(entry.value())).rules();
        return row.filter(it -> it.stored().rules().equals(rules)).isPresent();
    }
}
