package io.apogeemq.broker.group;

import io.apogeemq.remoting.client.Caller;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.route.GetRouteInfoRequestHeader;
import io.apogeemq.remoting.protocol.route.TopicRouteData;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Looks up topic routes of the whole cluster. */
@FunctionalInterface
public interface TopicRoutes {
    /** The route; empty if it is unknown. Never fails. */
    CompletableFuture<Optional<TopicRouteData>> find(String topic);

    /** Uses the first name server that responds. */
    static TopicRoutes ofNameServers(Supplier<List<String>> addresses, Caller client) {
        return topic -> ask(addresses.get(), 0, client, topic);
    }

    private static CompletableFuture<Optional<TopicRouteData>> ask(
            List<String> addresses, int index, Caller client, String topic) {
        if (index == addresses.size()) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        var header = new GetRouteInfoRequestHeader(topic, true, "", false);
        var request = RemotingCommand.request(RequestCode.GET_ROUTEINFO_BY_TOPIC, header);
        // A client waits three seconds for the assignment.
        return client.ask(addresses.get(index), request, Duration.ofSeconds(1))
                .thenApply(it -> Optional.of(TopicRouteData.fromJson(it.requireSuccess().body())))
                .exceptionally(refusedOrUnreadable -> Optional.empty())
                .thenCompose(
                        route ->
                                route.isPresent()
                                        ? CompletableFuture.completedFuture(route)
                                        : ask(addresses, index + 1, client, topic));
    }
}
