package io.apogeemq.admin.operations.user;

import io.apogeemq.admin.cluster.Asked;
import io.apogeemq.admin.cluster.Fanout;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.Users;
import io.apogeemq.remoting.protocol.user.OldPasswordClients;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;

/**
 * Who still signs with the previous password of a user, as all masters and slaves tell. Immutable.
 *
 * @param clients those that have done so within the quiet time, in words
 * @param unwatched how much longer the brokers must watch before their silence means anything
 * @param problems why brokers can't tell
 */
public record OldPasswordUse(List<String> clients, Duration unwatched, List<String> problems) {
    /** Twice the time between the heartbeats of an idle client. */
    public static final Duration QUIET_TIME = Duration.ofSeconds(60);

    private record Who(String address, String group) {}

    /**
     * @param brokers their addresses
     * @param missing why further replica sets can't be asked
     */
    public static OldPasswordUse ask(
            AdminClient admin,
            Fanout fanout,
            List<String> brokers,
            List<String> missing,
            String user,
            Duration quiet) {
        Users users = AdminClient.over(admin.connections(), Asked.TIMEOUT).users();
        List<String> problems = new ArrayList<>(missing);
        List<OldPasswordClients> told = new ArrayList<>();
        for (var asked : Asked.each(fanout, brokers, it -> users.oldPasswordClients(it, user))) {
            String why = asked.isUnsupported() ? "it is Apache's" : asked.problem();
            asked.answer()
                    .ifPresentOrElse(
                            told::add, () -> problems.add(asked.server() + " can't tell: " + why));
        }
        told.removeIf(it -> !it.isRotating());
        long watched =
                told.stream()
                        .mapToLong(OldPasswordClients::watchedMillis)
                        .min()
                        .orElse(quiet.toMillis());
        return new OldPasswordUse(
                inWords(told, quiet),
                Duration.ofMillis(Math.max(0, quiet.toMillis() - watched)),
                problems);
    }

    private static List<String> inWords(List<OldPasswordClients> told, Duration quiet) {
        var latest =
                new TreeMap<Who, Long>(
                        Comparator.comparing(Who::address).thenComparing(Who::group));
        told.stream()
                .flatMap(it -> it.clients().stream())
                .filter(it -> it.quietMillis() < quiet.toMillis())
                .forEach(
                        it ->
                                latest.merge(
                                        new Who(it.address(), it.group()),
                                        it.quietMillis(),
                                        Math::min));
        List<String> words = new ArrayList<>();
        latest.forEach(
                (who, millis) -> {
                    Who next = latest.higherKey(who);
                    // Heartbeats name no group, and are mostly of a client that is listed with one.
                    if (!who.group.isEmpty() || next == null || !next.address.equals(who.address)) {
                        String group =
                                who.group.isEmpty()
                                        ? ""
                                        : " in group '"
                                                + who.group.replaceAll("\\p{Cc}", "?")
                                                + "'";
                        words.add(who.address + group + ", " + millis / 1000 + " s ago");
                    }
                });
        return words;
    }

    /** Whether ending the previous password would lock nobody out. */
    public boolean isUnused() {
        return clients.isEmpty() && unwatched.isZero() && problems.isEmpty();
    }

    /** Why it may still be in use. */
    public String obstacle() {
        if (!clients.isEmpty()) {
            return "these clients still use the old password: " + String.join("; ", clients);
        }
        return problems.isEmpty()
                ? "no client has used the old password so far, but the brokers must watch for %d s more"
                        .formatted(unwatched.toSeconds() + 1)
                : "clients may still use the old password: " + String.join("; ", problems);
    }
}
