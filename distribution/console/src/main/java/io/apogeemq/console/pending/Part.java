package io.apogeemq.console.pending;

import io.apogeemq.console.api.Default;
import io.apogeemq.console.api.Doc;
import io.apogeemq.console.api.Range;
import io.apogeemq.console.roster.Lineup;
import io.apogeemq.console.roster.Roster;
import io.apogeemq.http.HttpError;
import java.util.Set;

/** Which part of the brokers' lists is asked for. Each broker has a list of its own. */
public record Part(
        @Doc("Only this broker") String broker,
        @Doc("'next' of that broker in the previous answer") @Range(min = 0) long from,
        @Doc("For each broker") @Default("50") @Range(min = 1, max = 1000) int limit) {

    Lineup masters(Roster roster) {
        Lineup masters = roster.all().masters();
        if (broker.isEmpty()) {
            return masters;
        }
        Lineup one = masters.named(Set.of(broker));
        if (one.brokers().isEmpty() && one.missing().isEmpty()) {
            throw new HttpError(404, "there is no broker '" + broker + "'");
        }
        return one;
    }
}
