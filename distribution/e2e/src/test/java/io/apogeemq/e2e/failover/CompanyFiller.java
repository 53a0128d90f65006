package io.apogeemq.e2e.failover;

import io.apogeemq.common.access.Credentials;
import io.apogeemq.remoting.client.Caller;
import io.apogeemq.remoting.client.Response;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.transport.EventLoops;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Supplier;

/**
 * Fills the topics or the groups. It is a process, because the test's JVM does not know the names of the
 * nodes. Its arguments are one of those two words, the teams and the masters.
 */
final class CompanyFiller {
    private static final int UNDER_WAY = 384;

    private final Caller caller;
    private final Semaphore free = new Semaphore(UNDER_WAY);

    private CompanyFiller(Caller caller) {
        this.caller = caller;
    }

    public static void main(String[] arguments) throws InterruptedException {
        Credentials administrator = administrator();
        try (var loops = new EventLoops("filler", 1, EventLoops.Transport.AUTO);
                var client = Crowd.newClient(loops)) {
            var filler = new CompanyFiller(client.signingWith(() -> administrator));
            var size = new CompanySize(Integer.parseInt(arguments[1]));
            List<String> masters = List.of(arguments).subList(2, arguments.length);
            if (arguments[0].equals("topics")) {
                filler.inEachQueue(
                        size, masters, (topic, queueId) -> LightClient.send(topic, queueId, ""));
                filler.setTimers(size, masters);
            } else {
                filler.inEachQueue(
                        size,
                        masters,
                        (topic, queueId) ->
                                LightClient.commit(
                                        CompanySize.group(topic),
                                        CompanySize.topic(topic),
                                        queueId,
                                        0));
            }
            filler.free.acquire(UNDER_WAY);
        }
    }

    static Credentials administrator() {
        return new Credentials(
                System.getenv(Credentials.ACCESS_KEY_VARIABLE),
                System.getenv(Credentials.SECRET_KEY_VARIABLE));
    }

    private void inEachQueue(
            CompanySize size,
            List<String> masters,
            BiFunction<Integer, Integer, RemotingCommand> request)
            throws InterruptedException {
        for (int i = 0; i < size.topics() * CompanySize.QUEUES; i++) {
            int topic = i / CompanySize.QUEUES;
            int queueId = i % CompanySize.QUEUES;
            for (String master : masters) {
                begin(master, () -> request.apply(topic, queueId));
            }
        }
    }

    private void setTimers(CompanySize size, List<String> masters) throws InterruptedException {
        long first = System.currentTimeMillis() + Duration.ofHours(6).toMillis();
        long apart = Duration.ofDays(1).toMillis() / size.timers();
        for (int i = 0; i < size.timers(); i++) {
            int topic = i / masters.size() % size.topics();
            String due = "TIMER_DELIVER_MS\u0001" + (first + i * apart) + "\u0002";
            begin(masters.get(i % masters.size()), () -> LightClient.send(topic, 0, due));
        }
    }

    private void begin(String master, Supplier<RemotingCommand> request)
            throws InterruptedException {
        if (!free.tryAcquire(2, TimeUnit.MINUTES)) {
            throw new AssertionError("the cluster takes nothing");
        }
        insist(master, request);
    }

    /** A machine that is this busy may lose a slave or the master for a moment. */
    private void insist(String master, Supplier<RemotingCommand> request) {
        caller.call(master, request.get(), Duration.ofMinutes(1))
                .thenApply(it -> Response.take(it).requireSuccess())
                .whenComplete(
                        (response, failure) -> {
                            if (failure == null) {
                                free.release();
                            } else {
                                System.err.println(failure.getMessage());
                                CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS)
                                        .execute(() -> insist(master, request));
                            }
                        });
    }
}
