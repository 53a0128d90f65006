package io.apogeemq.console.session;

import io.apogeemq.common.access.Credentials;
import io.apogeemq.common.concurrent.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Which token belongs to which user. A user lasts as long as one of its sessions. Beyond a limit,
 * the session or user that has been idle longest ends.
 *
 * <p>Threads: guarded by itself.
 *
 * @param <U> what is kept for a user
 */
final class Sessions<U> {
    static final int MAX_USERS = 32;
    static final int MAX_PER_USER = 16;
    static final Duration MAX_IDLE = Duration.ofMinutes(30);
    static final Duration MAX_AGE = Duration.ofHours(12);

    private record Session<U>(U user, long beganNanos, long usedNanos) {}

    private final Clock clock;
    private final Map<String, Session<U>> byToken = new LinkedHashMap<>(); // longest idle first
    private final Map<Credentials, U> users = new HashMap<>();
    private final List<U> ended = new ArrayList<>();

    Sessions(Clock clock) {
        this.clock = clock;
    }

    /**
     * Opens a session, and returns its user.
     *
     * @param newcomer is kept unless these credentials have a user already; then it has ended
     */
    synchronized U open(String token, Credentials credentials, U newcomer) {
        U user = users.computeIfAbsent(credentials, it -> newcomer);
        if (!user.equals(newcomer)) {
            ended.add(newcomer);
        }
        long now = clock.nanoTime();
        byToken.remove(token);
        byToken.put(token, new Session<>(user, now, now));

        List<String> own = tokensOf(user);
        if (own.size() > MAX_PER_USER) {
            byToken.remove(own.get(0));
        }
        if (users.size() > MAX_USERS) {
            endAll(longestIdle());
        }
        return user;
    }

    /** The user of a session that is open, which counts as a use of it. */
    synchronized Optional<U> use(String token) {
        Session<U> session = byToken.remove(token);
        if (session == null || hasExpired(session)) {
            return Optional.empty();
        }
        byToken.put(token, new Session<>(session.user(), session.beganNanos(), clock.nanoTime()));
        return Optional.of(session.user());
    }

    synchronized void end(String token) {
        byToken.remove(token);
    }

    synchronized void endAll(U user) {
        tokensOf(user).forEach(byToken::remove);
        dropUsersWithoutSession();
    }

    synchronized boolean hasUser(String name) {
        return users.keySet().stream().anyMatch(it -> it.accessKey().equals(name));
    }

    synchronized List<U> users() {
        return List.copyOf(users.values());
    }

    /** Hands over the users whose last session has ended since the last call. */
    synchronized List<U> takeEnded() {
        byToken.values().removeIf(this::hasExpired);
        dropUsersWithoutSession();
        List<U> taken = List.copyOf(ended);
        ended.clear();
        return taken;
    }

    private List<String> tokensOf(U user) {
        return byToken.entrySet().stream()
                .filter(it -> it.getValue().user().equals(user))
                .map(Map.Entry::getKey)
                .toList();
    }

    private U longestIdle() {
        List<U> byUse = byToken.values().stream().map(Session::user).toList();
        return Collections.min(users.values(), Comparator.comparingInt(byUse::lastIndexOf));
    }

    private void dropUsersWithoutSession() {
        List<U> unused = users.values().stream().filter(it -> tokensOf(it).isEmpty()).toList();
        users.values().removeAll(unused);
        ended.addAll(unused);
    }

    private boolean hasExpired(Session<U> session) {
        long now = clock.nanoTime();
        return now - session.usedNanos() > MAX_IDLE.toNanos()
                || now - session.beganNanos() > MAX_AGE.toNanos();
    }
}
