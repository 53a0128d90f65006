package io.apogeemq.client.consumer;

import io.apogeemq.client.connection.Durations;
import io.apogeemq.client.error.BrokerRefusedException;
import io.apogeemq.client.error.ClientClosedException;
import io.apogeemq.client.error.ClientException;
import io.apogeemq.common.error.ErrorCategory;
import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.transport.RemotingException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What a consumer still waits for, and what fails. It is ready when neither is left.
 *
 * <p>Threads: safe for any thread; guarded by {@code lock}, under which no other is taken. The application's listener runs
 * on the thread {@code errors-<group>}, which exists only while there are errors. So it may block, or close the consumer.
 */
final class Health {
    private static final Logger log = LoggerFactory.getLogger(Health.class);

    /** A listener that is so far behind misses further errors. */
    private static final int MAX_UNREPORTED = 1000;

    /**
     * Something that must work for a topic to be consumed.
     *
     * @param what a queue, or a description
     */
    record Part(String topic, Object what) {
        static final Part MEMBERSHIP =
                new Part("", "a broker that lists it as a member; check that the group exists");

        static Part route(String topic) {
            return new Part(topic, "the route of topic '" + topic + "'");
        }

        static Part share(String topic) {
            return new Part(topic, "its share of the queues of topic '" + topic + "'");
        }

        static Part queue(MessageQueue queue) {
            return new Part(queue.topic(), queue);
        }

        static Part master(String topic, String address) {
            return new Part(topic, "master '" + address + "' of topic '" + topic + "'");
        }
    }

    private final String name;
    private final List<Consumer<ClientException>> listeners;
    private final ThreadPoolExecutor reporter;
    private final Lock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();
    private final Set<Part> awaited = new LinkedHashSet<>();
    private final Map<Part, ClientException> failures = new LinkedHashMap<>();
    private boolean isStarted;
    private boolean wasReady;
    private boolean isClosed;

    Health(String group, List<Consumer<ClientException>> listeners) {
        this.name = "consumer of group '" + group + "'";
        this.listeners = List.copyOf(listeners);
        this.reporter =
                new ThreadPoolExecutor(
                        0,
                        1,
                        1,
                        TimeUnit.SECONDS,
                        new LinkedBlockingQueue<>(MAX_UNREPORTED),
                        task -> new Thread(task, "errors-" + group),
                        new ThreadPoolExecutor.DiscardPolicy());
    }

    /** The first parts are all expected now. */
    void start() {
        change(() -> isStarted = true);
    }

    void expect(Part part) {
        change(() -> awaited.add(part));
    }

    /** The part works, or is no longer needed. */
    void clear(Part part) {
        change(
                () -> {
                    awaited.remove(part);
                    failures.remove(part);
                });
    }

    void clearIf(Predicate<Part> isObsolete) {
        change(
                () -> {
                    awaited.removeIf(isObsolete);
                    failures.keySet().removeIf(isObsolete);
                });
    }

    boolean isClear(Part part) {
        return locked(() -> !awaited.contains(part) && !failures.containsKey(part));
    }

    /** Listeners hear of it unless the part was failing in the same way, or another has the same error. */
    void fail(Part part, Throwable failure) {
        ClientException error = explained(failure);
        change(
                () -> {
                    boolean isKnown =
                            failures.values().stream()
                                    .anyMatch(it -> it.getMessage().equals(error.getMessage()));
                    ClientException before = failures.put(part, error);
                    if (!isKnown && (before == null || before.category() != error.category())) {
                        report(error);
                    }
                });
    }

    /** Tells the listeners, without a change of state. */
    void report(Throwable failure) {
        ClientException error = explained(failure);
        listeners.forEach(listener -> reporter.execute(() -> call(listener, error)));
    }

    ConsumerState state() {
        return locked(
                () -> {
                    if (isClosed) {
                        return ConsumerState.CLOSED;
                    }
                    if (!failures.isEmpty()) {
                        return ConsumerState.FAILING;
                    }
                    return wasReady ? ConsumerState.READY : ConsumerState.STARTING;
                });
    }

    /** A denial if there is one, or else the failure that began first. */
    Optional<ClientException> problem() {
        return locked(
                () ->
                        failures.values().stream()
                                .filter(Health::isDenial)
                                .findFirst()
                                .or(() -> failures.values().stream().findFirst()));
    }

    void awaitReady(Duration timeout) throws InterruptedException {
        long left = Durations.bounded(timeout).toNanos();
        lock.lockInterruptibly();
        try {
            while (!isClosed && !isReady()) {
                if (left <= 0 || problem().filter(Health::isDenial).isPresent()) {
                    throw problem().orElseGet(this::stillWaiting);
                }
                left = changed.awaitNanos(left);
            }
            if (isClosed) {
                throw new ClientClosedException(name);
            }
        } finally {
            lock.unlock();
        }
    }

    /** Does not wait for the listener, which may be the caller. */
    void close() {
        change(() -> isClosed = true);
        reporter.shutdown();
    }

    /** Whether only an administrator can cure it. */
    static boolean isDenial(Throwable failure) {
        return failure instanceof BrokerRefusedException refusal
                && (refusal.code() == ResponseCode.NO_PERMISSION
                        || refusal.code() == ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST);
    }

    private boolean isReady() {
        return isStarted && awaited.isEmpty() && failures.isEmpty();
    }

    private ClientException stillWaiting() {
        Object what = awaited.stream().map(Part::what).findFirst().orElse("its start");
        return new ClientException(
                ErrorCategory.BUSY, name + " is not ready yet: it waits for " + what);
    }

    private ClientException explained(Throwable failure) {
        Throwable cause = RemotingException.causeOf(failure);
        return cause instanceof ClientException known
                ? known
                : new ClientException(
                        ErrorCategory.BUSY,
                        "a request of the " + name + " failed: " + cause,
                        cause);
    }

    private void call(Consumer<ClientException> listener, ClientException error) {
        try {
            listener.accept(error);
        } catch (Throwable failure) { // the boundary to the application's code
            log.warn("the listener for errors of the {} failed", name, failure);
        }
    }

    private void change(Runnable change) {
        lock.lock();
        try {
            change.run();
            wasReady |= isReady();
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    private <T> T locked(Supplier<T> read) {
        lock.lock();
        try {
            return read.get();
        } finally {
            lock.unlock();
        }
    }
}
