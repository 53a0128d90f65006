package io.apogeemq.broker.access;

import io.apogeemq.broker.state.StateEntry;
import io.apogeemq.broker.state.StateTable;
import io.apogeemq.common.access.NameMap;
import io.apogeemq.common.access.Secret;
import io.apogeemq.common.access.User;
import io.apogeemq.common.access.UserType;
import io.apogeemq.remoting.access.Administrator;
import io.apogeemq.remoting.access.KeyRing;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.json.JsonOut;
import io.apogeemq.remoting.json.JsonValue;
import io.apogeemq.remoting.json.WireJson;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * The users that administrators have created; stored in {@code config/users.json}. An entry of the journal has the name and
 * the whole user as JSON. A deleted user that settings or files could bring back leaves a tombstone.
 * So does a super user that is demoted. A row hides the tombstone of its name, which stays for the next deletion.
 *
 * <p>Threads: used under the lock of the journal; others get each new content through the listener, with the names that may have changed.
 */
final class UserTable extends StateTable {
    static final String FILE_NAME = "users.json";
    static final String NAME = "users";
    private static final String DELETED = "deleted";
    private static final String VERSION = "version";
    private static final String VERSIONS = "versions";
    private static final String CHANGES = "changes";

    /** Beyond this many names, the version of the oldest deletion is forgotten. */
    private static final int MAX_CHANGES = 3 * UserChanges.MAX_USERS;

    /**
     * @param user has no secret if no key fits
     * @param needsSealing a key was added or removed since its passwords were sealed
     */
    record Row(StoredUser stored, User user, boolean needsSealing, int bytes) {
        boolean isLocked() {
            return user.secrets().isEmpty();
        }

        private boolean isWatched() {
            return user.isSuper() || needsSealing || isLocked();
        }
    }

    /**
     * Never changed once it is published.
     *
     * @param watched the rows that periodic work looks for: super users, and passwords that are locked or need sealing
     * @param bytes of all rows
     * @param versions of present and former super users, see {@link Administrator}
     * @param changes of all users, also of deleted ones
     */
    record Content(
            NameMap<Row> rows,
            NameMap<Row> watched,
            long bytes,
            SortedSet<String> tombstones,
            SortedMap<String, Long> versions,
            NameMap<UserVersion> changes) {
        static Content empty() {
            return new Content(
                    NameMap.empty(),
                    NameMap.empty(),
                    0,
                    new TreeSet<>(),
                    new TreeMap<>(),
                    NameMap.empty());
        }

        private Content with(String name, Optional<Row> row) {
            return new Content(
                    rows.with(name, row),
                    watched.with(name, row.filter(Row::isWatched)),
                    bytes + row.map(Row::bytes).orElse(0) - row(name).map(Row::bytes).orElse(0),
                    tombstones,
                    versions,
                    changes);
        }

        private Content with(UserVersion version) {
            NameMap<UserVersion> next = changes.with(version.name(), Optional.of(version));
            if (next.size() > MAX_CHANGES) {
                String oldest =
                        next.values()
                                .filter(it -> row(it.name()).isEmpty())
                                .min(Comparator.comparingLong(UserVersion::highest))
                                .orElse(version)
                                .name();
                next = next.with(oldest, Optional.empty());
            }
            return new Content(rows, watched, bytes, tombstones, versions, next);
        }

        /** The users that the table has, or is known to have had. */
        SortedSet<String> names() {
            SortedSet<String> names = new TreeSet<>(tombstones);
            rows.values().forEach(it -> names.add(it.user().name()));
            changes.values().forEach(it -> names.add(it.name()));
            return names;
        }

        /** A change of a super user may also have come by way of a name server. */
        UserVersion versionOf(String name) {
            UserVersion own = changes.find(name).orElse(UserVersion.none(name));
            long shared = versions.getOrDefault(name, 0L);
            return shared < Administrator.FIRST_DATED
                    ? own
                    : new UserVersion(name, Math.max(shared, own.account()), own.rules());
        }

        boolean isEmpty() {
            return rows.size() == 0 && tombstones.isEmpty();
        }

        Optional<Row> row(String name) {
            return rows.find(name);
        }

        boolean isDeleted(String name) {
            return tombstones.contains(name) && row(name).isEmpty();
        }

        boolean isBehind(Administrator user) {
            return versions.getOrDefault(user.name(), Administrator.FROM_SETTINGS) < user.version();
        }

        /** Whether this entry would leave its user as it is. */
        boolean has(StateEntry entry) {
            return row(entry.key())
                    .filter(row -> Arrays.equals(row.stored().toJson(), entry.value()))
                    .isPresent();
        }

        /** Whether the table overrules what settings and files say about this name. */
        boolean overrules(String name) {
            return row(name).isPresent() || tombstones.contains(name);
        }
    }

    private final KeyRing keys;
    private final BiConsumer<Content, Collection<String>> listener;
    private Content content = Content.empty(); // guarded by the lock of the journal
    private Content earlier = content; // the same

    UserTable(KeyRing keys, BiConsumer<Content, Collection<String>> listener) {
        // A new member must not admit the first password, or revoked users, while it copies.
        super(NAME, FILE_NAME, Trait.MAY_RUN_AHEAD);
        this.keys = keys;
        this.listener = listener;
    }

    /** Lets the first {@link #restore} reuse the unchanged rows of the last role's table, whose passwords are decrypted. */
    UserTable after(Content ofLastRole) {
        earlier = ofLastRole;
        return this;
    }

    static StateEntry entry(StoredUser user) {
        return new StateEntry(NAME, user.name(), user.toJson());
    }

    static StateEntry entry(StoredUser user, long version) {
        return entry(user, version, UnaryOperator.identity());
    }

    private static StateEntry entry(StoredUser user, long version, UnaryOperator<JsonOut> more) {
        return new StateEntry(
                NAME,
                user.name(),
                WireJson.bytes(
                        out ->
                                more.apply(user.writeMembers(out.beginObject()))
                                        .member(VERSION, version)
                                        .endObject()));
    }

    /** Older slaves know a tombstone by its exact bytes, so its version goes before it, in a row that admits nobody. */
    static List<StateEntry> deletion(String name, long version) {
        return List.of(entry(nobody(name), version), tombstone(name));
    }

    private static StoredUser nobody(String name) {
        return new StoredUser(name, List.of(), UserType.NORMAL, false, List.of());
    }

    /** The entries of one change of one user, with its version. Older slaves ignore that. */
    static List<StateEntry> dated(List<StateEntry> change, UserVersion version) {
        List<StateEntry> entries = new ArrayList<>(change);
        if (isDeletion(entries.get(0))) {
            entries.add(0, entry(nobody(version.name())));
        }
        JsonObject first = WireJson.object(entries.get(0).value());
        entries.set(
                0, entry(StoredUser.read(first), first.longOr(VERSION, 0), version::writeNumbers));
        return entries;
    }

    static StateEntry removal(String name) {
        return StateEntry.removal(NAME, name);
    }

    static StateEntry tombstone(String name) {
        return new StateEntry(
                NAME,
                name,
                WireJson.bytes(out -> out.beginObject().member(DELETED, true).endObject()));
    }

    static boolean isDeletion(StateEntry entry) {
        return entry.isRemoval() || Arrays.equals(entry.value(), tombstone(entry.key()).value());
    }

    @Override
    public void apply(List<StateEntry> entries, long endOffset) {
        var next =
                new Content(
                        content.rows,
                        content.watched,
                        content.bytes,
                        new TreeSet<>(content.tombstones),
                        new TreeMap<>(content.versions),
                        content.changes);
        for (StateEntry entry : entries) {
            Row old = next.row(entry.key()).orElse(null);
            Row row =
                    isDeletion(entry)
                            ? null
                            : rowOf(StoredUser.read(WireJson.object(entry.value())));
            next = next.with(entry.key(), Optional.ofNullable(row));
            if (entry.isRemoval()) {
                next.tombstones.remove(entry.key());
            } else if (row == null
                    || (old != null && old.user().isSuper() && !row.user().isSuper())) {
                next.tombstones.add(entry.key());
            }
            noteVersion(next, entry, old);
            if (row != null) {
                UserVersion version = WireJson.read(entry.value(), UserVersion.class);
                next = version.highest() > 0 ? next.with(version) : next;
            }
        }
        publish(next, entries.stream().map(StateEntry::key).toList());
    }

    /** An older master writes no versions, so its changes are counted. */
    private static void noteVersion(Content next, StateEntry entry, Row old) {
        String name = entry.key();
        long written = entry.isRemoval() ? 0 : WireJson.object(entry.value()).longOr(VERSION, 0);
        if (written > 0) {
            next.versions.put(name, written);
        } else if (!superSecrets(old).equals(superSecrets(next.row(name).orElse(null)))
                && (old != null || next.tombstones.contains(name))) {
            next.versions.put(name, next.versions.getOrDefault(name, Administrator.UNDATED) + 1);
        }
    }

    /** The passwords with which a row, which may be null, admits a super user. */
    private static List<Secret> superSecrets(Row row) {
        return row != null && row.user().isSuper() && row.user().isEnabled()
                ? row.user().secrets()
                : List.of();
    }

    @Override
    public Consumer<JsonOut> snapshot() {
        Content now = content;
        return out -> {
            out.strings(DELETED, now.tombstones)
                    .objects("users", now.rows.values().map(Row::stored).toList());
            if (!now.versions.isEmpty()) {
                out.name(VERSIONS).beginObject();
                now.versions.forEach(out::member);
                out.endObject();
            }
            if (now.changes.size() > 0) {
                out.objects(CHANGES, now.changes.values().toList());
            }
        };
    }

    @Override
    public void restore(JsonObject snapshot) {
        Content read = Content.empty();
        read.tombstones.addAll(snapshot.arrayOrEmpty(DELETED).toStrings());
        for (StoredUser user : snapshot.arrayOrEmpty("users").toObjects(StoredUser::read)) {
            Optional<Row> same = earlier.row(user.name()).filter(it -> it.stored().equals(user));
            read = read.with(user.name(), same.or(() -> Optional.of(rowOf(user))));
        }
        for (var version :
                snapshot.arrayOrEmpty(CHANGES).toObjects(it -> it.as(UserVersion.class))) {
            read = read.with(version);
        }
        read.versions.putAll(
                snapshot.objectOrEmpty(VERSIONS).toMap(JsonValue::asString, JsonValue::asLong));
        Set<String> names = new HashSet<>();
        for (Content one : List.of(content, read)) {
            names.addAll(one.tombstones);
            one.rows.values().forEach(it -> names.add(it.user().name()));
        }
        publish(read, names);
    }

    /** With the tombstones and versions, or a deleted first user and old passwords would return. */
    @Override
    public List<StateEntry> forNewSet() {
        List<StateEntry> entries = new ArrayList<>();
        content.versions.forEach(
                (name, version) -> {
                    if (content.row(name).isEmpty()) {
                        entries.addAll(deletion(name, version));
                    }
                });
        content.changes
                .values()
                .filter(it -> content.row(it.name()).isEmpty())
                .forEach(it -> entries.addAll(dated(List.of(removal(it.name())), it)));
        content.tombstones.forEach(name -> entries.add(tombstone(name)));
        for (StoredUser user : content.rows.values().map(Row::stored).toList()) {
            StateEntry entry = entry(user, content.versions.getOrDefault(user.name(), 0L));
            entries.addAll(dated(List.of(entry), content.versionOf(user.name())));
        }
        return entries;
    }

    private Row rowOf(StoredUser stored) {
        Optional<KeyRing.Opened> opened = keys.open(stored.name(), stored.sealed());
        return new Row(
                stored,
                stored.toUser(opened.map(KeyRing.Opened::secrets).orElse(List.of())),
                opened.isPresent() && !opened.get().isCurrent(),
                stored.toJson().length);
    }

    private void publish(Content next, Collection<String> names) {
        content = next;
        earlier = next;
        listener.accept(next, names);
    }
}
