package io.apogeemq.broker.replication;

import io.apogeemq.broker.member.BrokerCalls;
import io.apogeemq.broker.member.GroupMembers;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.error.ErrorCategory;
import io.apogeemq.common.error.MqException;
import io.apogeemq.remoting.client.Caller;
import io.apogeemq.remoting.machine.Machine;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a configured master from starting with an empty store beside a slave that has messages: it
 * would use their offsets again, and know none of their topics.
 *
 * <p>Silence proves nothing, so the broker waits for answers. A server that does not run is passed
 * over: a new broker may start before its name servers.
 *
 * <p>Threads: confined to one, which waits for the network.
 */
final class EmptyMasterGuard {
    private static final Logger log = LoggerFactory.getLogger(EmptyMasterGuard.class);
    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(3);
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(1);
    private static final Duration RETRY = Duration.ofMillis(200);

    /** A name server that was silent may have lost the slaves, which register again within 10 s. */
    private static final Duration SETTLING = Duration.ofSeconds(12);

    /** Most asynchronous masters have no slave: a silent name server only delays them. */
    private static final Duration ASYNC_PATIENCE = Duration.ofSeconds(6);

    private final MemberStore.Config config;
    private final Machine machine;

    EmptyMasterGuard(MemberStore.Config config, Machine machine) {
        this.config = config;
        this.machine = machine;
    }

    /** @throws MqException if a slave has messages, or may have */
    void requireEmptySlaves() {
        if (config.nameServers().isEmpty()) {
            return;
        }
        Clock clock = machine.clock();
        long begin = clock.nanoTime();
        // A name server forgets a silent slave before the patience ends.
        Set<String> slaves = new TreeSet<>();
        try (Caller client = machine.client()) {
            Optional<String> silent = ask(client, slaves);
            silent.ifPresent(
                    who ->
                            log.warn(
                                    "this master has no messages, waiting to learn whether a slave has silent={}",
                                    who));
            long settledNanos = 0; // since the begin
            while (silent.isPresent() || clock.nanoTime() - begin < settledNanos) {
                if (silent.isPresent()) {
                    long waited = clock.nanoTime() - begin;
                    if (slaves.isEmpty()
                            && !config.replication().isSynchronous()
                            && waited >= ASYNC_PATIENCE.toNanos()) {
                        log.warn("no name server answers, starting as a new broker");
                        return;
                    }
                    if (waited >= PATIENCE.toNanos()) {
                        throw unanswered(silent.get());
                    }
                    settledNanos = waited + SETTLING.toNanos();
                }
                clock.awaitEnd(new CompletableFuture<>(), RETRY);
                silent = ask(client, slaves);
            }
        }
    }

    private static MqException unanswered(String who) {
        return new MqException(
                ErrorCategory.BUSY,
                "this master has no messages and can't learn whether a slave has: "
                        + who
                        + " does not answer. Start it again when that one answers or is stopped");
    }

    /** Adds the slaves that are registered, and asks all; returns who owes an answer. */
    private Optional<String> ask(Caller client, Set<String> slaves) {
        GroupMembers.Known known =
                new GroupMembers(config.identity(), config.nameServers(), client, machine.clock())
                        .ask();
        slaves.addAll(known.slaves());
        Optional<String> silent =
                known.isAnswered()
                        ? Optional.empty()
                        : config.nameServers().stream()
                                .filter(this::mayRun)
                                .findFirst()
                                .map(it -> "name server '" + it + "'");
        BrokerCalls calls = new BrokerCalls(client, CALL_TIMEOUT, machine.clock());
        for (String slave : slaves) {
            try {
                if (PeerMaster.LogRange.of(calls, slave).end() > 0) {
                    throw new MqException(
                            ErrorCategory.CALLER,
                            "this master has no messages, but its slave '"
                                    + slave
                                    + "' has: make that one the master, and start this one as its slave");
                }
            } catch (IOException e) {
                if (!machine.isRefused(slave, PROBE_TIMEOUT)) {
                    silent = Optional.of("slave '" + slave + "'");
                }
            }
        }
        return silent;
    }

    private boolean mayRun(String nameServer) {
        return config.replication().isSynchronous()
                ? !machine.isRefused(nameServer, PROBE_TIMEOUT)
                : machine.isAccepted(nameServer, PROBE_TIMEOUT);
    }
}
