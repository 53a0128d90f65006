package io.apogeemq.admin.cluster;

import io.apogeemq.client.admin.BrokerNode;
import io.apogeemq.client.admin.Inspections;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;

/**
 * How the users of one broker differ from those of another.
 *
 * @param rights the users that only one lets in, or that have other rights
 * @param passwords the first users that have other passwords
 */
public record UserDifferences(
        BrokerNode broker, BrokerNode other, List<String> rights, Asked<List<String>> passwords) {
    /** Finding each takes requests, and the remedy is the same for the others. */
    private static final int MAX_PASSWORDS = 8;

    /** What one broker told. */
    record Told(BrokerNode broker, BrokerUsers users) {}

    /** Compares a slave with its master, so that a replica set that has missed a change is reported once. */
    static List<UserDifferences> compare(List<Told> all, Inspections inspections, Fanout fanout) {
        return fanout.each(
                all.stream().filter(it -> !it.broker().equals(model(it, all).broker())).toList(),
                one -> {
                    Told other = model(one, all);
                    Predicate<List<String>> areAlike =
                            users ->
                                    inspections.haveSamePasswords(
                                            one.broker().address(),
                                            other.broker().address(),
                                            users);
                    return new UserDifferences(
                            one.broker(),
                            other.broker(),
                            one.users().unlike(other.users()),
                            Asked.of(
                                    one.broker().address(),
                                    () ->
                                            unlike(
                                                    one.users().sharedWith(other.users()),
                                                    areAlike,
                                                    new ArrayList<>())));
                });
    }

    private static Told model(Told one, List<Told> all) {
        return Collections.max(
                all.stream()
                        .filter(it -> it.broker().cluster().equals(one.broker().cluster()))
                        .toList(),
                Comparator.comparing((Told it) -> it.broker().isMaster())
                        .thenComparing(
                                it ->
                                        !one.broker().isMaster()
                                                && it.broker()
                                                        .brokerName()
                                                        .equals(one.broker().brokerName()))
                        .thenComparingInt(it -> it.users().count()));
    }

    /** Halves the list until single users are left, so brokers that agree cost one comparison. */
    private static List<String> unlike(
            List<String> users, Predicate<List<String>> areAlike, List<String> found) {
        if (users.isEmpty() || found.size() == MAX_PASSWORDS || areAlike.test(users)) {
            return found;
        }
        if (users.size() == 1) {
            found.addAll(users);
            return found;
        }
        unlike(users.subList(0, users.size() / 2), areAlike, found);
        return unlike(users.subList(users.size() / 2, users.size()), areAlike, found);
    }
}
