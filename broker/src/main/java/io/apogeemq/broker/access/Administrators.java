package io.apogeemq.broker.access;

import io.apogeemq.broker.state.StateEntry;
import io.apogeemq.common.access.Rule;
import io.apogeemq.common.access.User;
import io.apogeemq.common.access.UserType;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.remoting.access.Administrator;
import io.apogeemq.remoting.access.AdministratorReport;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.json.WireJson;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Keeps the super users of this replica set in step with those of its cluster. It gives each change a version,
 * and finds the changes that this set has missed. {@link UserCatchUp} finds those of other users, and of rules.
 *
 * <p>Threads: safe for any thread but io threads.
 */
final class Administrators {
    /** A tool that changes its own password goes from master to master with the old one. It must not be overtaken. */
    private static final Duration TIME_FOR_TOOLS = Duration.ofSeconds(10);

    private record Heard(Administrator user, long sinceNanos) {}

    private final UserSources outside;
    private final Clock clock;
    private final long startMillis;
    private final Map<String, Heard> heard = new ConcurrentSkipListMap<>();
    private final AtomicLong highestHeard = new AtomicLong();

    Administrators(UserSources outside, Clock clock) {
        this.outside = outside;
        this.clock = clock;
        this.startMillis = clock.millis();
    }

    /** The present and former super users, except those whose passwords no key opens. */
    List<Administrator> in(UserTable.Content table) {
        Set<String> names = new TreeSet<>(table.tombstones());
        names.addAll(table.versions().keySet());
        outside.initialUser().ifPresent(it -> names.add(it.name()));
        table.watched()
                .values()
                .map(UserTable.Row::user)
                .filter(User::isSuper)
                .forEach(it -> names.add(it.name()));
        return names.stream().flatMap(name -> find(table, name).stream()).toList();
    }

    private Optional<Administrator> find(UserTable.Content table, String name) {
        Optional<Administrator> initial =
                outside.initialUser()
                        .filter(it -> it.name().equals(name))
                        .map(it -> Administrator.of(it, Administrator.FROM_SETTINGS));
        boolean hasVersion = table.versions().containsKey(name);
        long version = table.versions().getOrDefault(name, Administrator.UNDATED);
        if (table.row(name).isEmpty()) {
            return hasVersion || table.isDeleted(name)
                    ? Optional.of(Administrator.deleted(name, version))
                    : initial;
        }
        return table.row(name)
                .filter(row -> !row.isLocked())
                .map(row -> Administrator.of(row.user(), version))
                .map(
                        stored ->
                                initial.filter(it -> !hasVersion && it.isLike(stored))
                                        .orElse(stored));
    }

    /** What to write for an entry: if it changes how a super user signs in, it gets a version. */
    List<StateEntry> versioned(UserTable.Content table, StateEntry entry) {
        String name = entry.key();
        Optional<Administrator> old = find(table, name);
        boolean wasShared =
                table.versions().containsKey(name)
                        || old.filter(it -> it.type() == UserType.SUPER).isPresent();
        long version = nextVersion(table, name);
        if (UserTable.isDeletion(entry)) {
            return wasShared ? UserTable.deletion(name, version) : List.of(entry);
        }
        StoredUser stored = StoredUser.read(WireJson.object(entry.value()));
        if (!wasShared && stored.type() != UserType.SUPER) {
            return List.of(entry);
        }
        Optional<Administrator> news =
                outside.keys()
                        .open(name, stored.sealed())
                        .map(it -> Administrator.of(stored.toUser(it.secrets()), version))
                        .filter(it -> old.filter(it::isLike).isEmpty());
        if (news.isPresent() && old.isPresent() && keepsEndedPassword(old.get(), news.get())) {
            throw RequestRefused.busy(
                    "this master has missed a change of user '%s'; try again in %d s"
                            .formatted(name, TIME_FOR_TOOLS.toSeconds()));
        }
        return List.of(news.isPresent() ? UserTable.entry(stored, version) : entry);
    }

    /** With a new version, such a password would return to every server. */
    private boolean keepsEndedPassword(Administrator old, Administrator next) {
        Administrator newest = heard.containsKey(old.name()) ? heard.get(old.name()).user() : old;
        return newest.isDated()
                && newest.version() > old.version()
                && next.secrets().stream()
                        .anyMatch(
                                it -> old.secrets().contains(it) && !newest.secrets().contains(it));
    }

    /** Above all that is known, also if a clock is or was wrong. */
    private long nextVersion(UserTable.Content table, String name) {
        long own = table.versions().getOrDefault(name, 0L);
        return Math.max(versionAfter(own), Administrator.FIRST_DATED);
    }

    /** The version for a change of any user. */
    long versionAfter(long own) {
        return Math.max(Math.max(own, highestHeard.get()) + 1, clock.millis());
    }

    void hearVersion(long version) {
        highestHeard.accumulateAndGet(version, Math::max);
    }

    /** Notes what a name server or controller knows. */
    void hear(AdministratorReport reply) {
        highestHeard.accumulateAndGet(reply.highestVersion(), Math::max);
        reply.administrators().forEach(this::hear);
    }

    void hear(Administrator user) {
        highestHeard.accumulateAndGet(user.version(), Math::max);
        heard.merge(
                user.name(),
                new Heard(user, clock.nanoTime()),
                (old, next) -> user.version() > old.user().version() ? next : old);
    }

    /** The entries that bring the table up to what was heard. */
    List<StateEntry> missedBy(UserTable.Content table) {
        return dueFor(table).stream().flatMap(it -> entriesFor(table, it).stream()).toList();
    }

    List<Administrator> dueFor(UserTable.Content table) {
        return heard.values().stream().filter(it -> isDue(table, it)).map(Heard::user).toList();
    }

    private boolean isDue(UserTable.Content table, Heard news) {
        Administrator user = news.user();
        if (!table.isBehind(user)) {
            return false;
        }
        boolean lacksOnlyVersion = find(table, user.name()).filter(user::isLike).isPresent();
        if (!user.isDated()) {
            // Until it is stored, a version depends on the settings, and could fall.
            return (lacksOnlyVersion && !user.isDeleted()) || table.isEmpty();
        }
        return user.version() < startMillis
                || lacksOnlyVersion
                || clock.nanoTime() - news.sinceNanos() >= TIME_FOR_TOOLS.toNanos();
    }

    private List<StateEntry> entriesFor(UserTable.Content table, Administrator user) {
        String name = user.name();
        if (user.isDeleted()) {
            return UserTable.deletion(name, user.version());
        }
        List<Rule> rules = table.row(name).map(it -> it.stored().rules()).orElse(List.of());
        var stored =
                new StoredUser(
                        name,
                        outside.keys().seal(name, user.secrets()),
                        user.type(),
                        user.isEnabled(),
                        rules);
        return List.of(UserTable.entry(stored, user.version()));
    }
}
