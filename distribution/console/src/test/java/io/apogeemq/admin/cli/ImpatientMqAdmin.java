package io.apogeemq.admin.cli;

import static io.apogeemq.common.Deadlines.PATIENCE;

import io.apogeemq.admin.cluster.ReplicaSetInventory;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.common.access.Credentials;
import io.apogeemq.common.concurrent.Clock;
import java.io.PrintStream;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

/** Runs mqadmin with a clock by which its wait for a missing replica set is over after the first pause. */
public final class ImpatientMqAdmin {
    private ImpatientMqAdmin() {}

    /** Returns the exit code. Errors go to {@code out} too. */
    public static int run(
            String[] words,
            PrintStream out,
            Map<String, String> environment,
            String nameServers,
            Credentials user) {
        try (AdminClient client =
                AdminClient.connect(
                        nameServers,
                        it ->
                                it.credentials(user)
                                        .requestTimeout(PATIENCE)
                                        .clock(new SkippingClock()))) {
            return MqAdmin.run(words, out, environment, client);
        }
    }

    private static final class SkippingClock implements Clock {
        private final AtomicLong skippedNanos = new AtomicLong();

        @Override
        public long millis() {
            return System.currentTimeMillis();
        }

        @Override
        public long nanoTime() {
            return System.nanoTime() + skippedNanos.get();
        }

        @Override
        public void awaitEnd(CompletableFuture<?> work, Duration timeout) {
            if (!skippedNanos.compareAndSet(0, ReplicaSetInventory.PATIENCE.toNanos())) {
                Clock.super.awaitEnd(work, timeout);
            }
        }
    }
}
