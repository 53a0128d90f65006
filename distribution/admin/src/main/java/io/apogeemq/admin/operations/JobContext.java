package io.apogeemq.admin.operations;

import io.apogeemq.admin.cluster.ClusterSnapshot;
import io.apogeemq.admin.cluster.Fanout;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.remoting.json.JsonBody;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** What a long job needs of the program that runs it: the cluster, the operator's choices, and a way to tell the operator. */
public interface JobContext {
    AdminClient admin();

    /** Asks several servers at once. */
    Fanout fanout();

    /** Whether the operator has chosen this option. */
    boolean has(String option);

    /** The values of an option, which may be repeated or separated by commas. */
    List<String> names(String option);

    /** Tells a part of the result, unless a program reads that. */
    void line(String text);

    /** Tells of progress. An operator may have to act on it, so it is never left out. */
    void say(String text);

    /** The same for what matters only to an operator who follows this one job. */
    default void detail(String text) {
        say(text);
    }

    void warn(String text);

    /** Tells the result, for programs and for people. */
    void result(JsonBody json, String summary);

    /** The text of a failure, with the advice on how to connect. */
    String withAdvice(String failure);

    /** A new one each time. It asks nothing until it is read. */
    default ClusterSnapshot snapshot() {
        return ClusterSnapshot.of(admin(), fanout());
    }

    /** The clock of {@link #admin}. */
    default Clock clock() {
        return admin().connections().clock();
    }

    /** Waits by that clock. */
    default void pause(long nanos) {
        clock().awaitEnd(new CompletableFuture<>(), Duration.ofNanos(nanos));
    }
}
