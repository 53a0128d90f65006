package io.apogeemq.remoting.server;

import io.apogeemq.remoting.access.Guard;
import io.apogeemq.remoting.access.Permission;
import io.apogeemq.remoting.access.Rights;
import io.apogeemq.remoting.access.Signers;
import io.apogeemq.remoting.command.RemotingCommand;
import io.netty.util.collection.IntObjectHashMap;
import io.netty.util.collection.IntObjectMap;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.function.IntPredicate;

/** Maps request codes to processors and the threads they run on. Immutable. */
public final class ProcessorTable {
    /** Supports no request: for clients whose servers send none. */
    public static final ProcessorTable NONE = builder().build();

    private final IntObjectMap<Route> routes;
    private final Route others; // null: other codes are unsupported
    private final Runnable publish;
    private final RequestTimes times;

    private ProcessorTable(
            IntObjectMap<Route> routes, Route others, Runnable publish, RequestTimes times) {
        this.others = others;
        this.times = times;
        this.routes = routes;
        this.publish = publish;
    }

    /** Starts the table of a server, whose requests each need a permission. */
    public static GuardedBuilder guardedBy(Guard guard) {
        return new GuardedBuilder(guard);
    }

    /** Starts the table of a client, which takes what its servers send. */
    public static Builder builder() {
        return new Builder();
    }

    /** The route of a request code, or null if it is unsupported. */
    public Route route(int requestCode) {
        Route route = routes.get(requestCode);
        return route != null ? route : others;
    }

    /** This table, with another answer than "not supported" to the codes that it lacks. */
    public ProcessorTable refusingOthers(int responseCode, String remark) {
        var refusal = new Route((request, reply) -> reply.fail(responseCode, remark), null);
        return new ProcessorTable(routes, refusal, publish, times);
    }

    /** This table of requests that need no right, with one admission for all. */
    public ProcessorTable admitting(Admission admission) {
        IntObjectMap<Route> guarded = new IntObjectHashMap<>();
        routes.forEach(
                (code, it) ->
                        guarded.put(
                                code, new Route(it.processor(), it.executor(), admission, false)));
        return new ProcessorTable(guarded, others, publish, times);
    }

    /** Publishes the work staged on this io thread, see {@link Builder#beforeAnswers}. */
    public void publish() {
        publish.run();
    }

    /** Where requests are timed, or null. */
    RequestTimes times() {
        return times;
    }

    /**
     * How a request is served.
     *
     * @param executor null: the io thread
     * @param admission null: there is nothing to check
     * @param isOfServers whether only servers send it
     */
    public record Route(
            RequestProcessor processor,
            Executor executor,
            Admission admission,
            boolean isOfServers) {
        public Route {
            Objects.requireNonNull(processor, "processor");
        }

        /** A route that admits anybody. */
        public Route(RequestProcessor processor, Executor executor) {
            this(processor, executor, null, false);
        }
    }

    /** Identifies the sender of a request before any work is done for it. */
    @FunctionalInterface
    public interface Admission {
        /** @throws RequestRefused if the sender is not admitted */
        Rights admit(RemotingCommand request, Signers peer);
    }

    /** Like {@link Builder}, but takes no request without its permission. */
    public static final class GuardedBuilder {
        private final Builder table = new Builder();
        private final Guard guard;
        private IntPredicate carriesMessages; // null: requests of any size are parsed

        private GuardedBuilder(Guard guard) {
            this.guard = Objects.requireNonNull(guard, "guard");
        }

        /** See {@link Builder#beforeAnswers}. */
        public GuardedBuilder beforeAnswers(Runnable publish) {
            table.beforeAnswers(publish);
            return this;
        }

        /** Limits the requests that are declared from now on, see {@link LargeRequests}. */
        public GuardedBuilder limitingParsing(IntPredicate codesWithMessages) {
            carriesMessages = codesWithMessages;
            return this;
        }

        /** Records how long requests take. */
        public GuardedBuilder timedIn(RequestTimes times) {
            table.timedIn(times);
            return this;
        }

        /** Handles the code on the io thread: the processor must not block. */
        public GuardedBuilder on(
                int requestCode, RequestProcessor processor, Permission permission) {
            table.put(requestCode, route(requestCode, processor, permission, null));
            return this;
        }

        /** Handles the code on an executor, which may reject it. */
        public GuardedBuilder on(
                int requestCode,
                RequestProcessor processor,
                Permission permission,
                Executor executor) {
            Objects.requireNonNull(executor, "executor");
            table.put(requestCode, route(requestCode, processor, permission, executor));
            return this;
        }

        private Route route(
                int code, RequestProcessor processor, Permission permission, Executor executor) {
            if (!guard.declare(code, permission)) {
                return new Route(
                        limited(code, processor),
                        executor,
                        guard::admitByAddress,
                        permission.isOnlyForServers());
            }
            // On the processor's thread, since the check may have to read a large body.
            RequestProcessor checked =
                    (request, reply) -> {
                        reply.rights().check(request);
                        processor.process(request, reply);
                    };
            return new Route(
                    limited(code, checked),
                    executor,
                    (request, peer) -> guard.admit(permission, request, peer),
                    permission.isOnlyForServers());
        }

        private RequestProcessor limited(int code, RequestProcessor processor) {
            return carriesMessages == null
                    ? processor
                    : new LargeRequests(processor, carriesMessages.test(code));
        }

        public ProcessorTable build() {
            return table.build();
        }
    }

    /** Builds a table; each code can be registered once. */
    public static final class Builder {
        private final IntObjectMap<Route> routes = new IntObjectHashMap<>();
        private Runnable publish = () -> {};
        private RequestTimes times;

        private Builder() {}

        /**
         * Processors on an io thread may stage work and answer as if it were done. {@code publish}
         * runs on that thread once per read, before any of these answers is sent. If it throws, the
         * connection is closed and the answers are dropped.
         */
        public Builder beforeAnswers(Runnable publish) {
            this.publish = Objects.requireNonNull(publish, "publish");
            return this;
        }

        /** Records how long requests take. */
        public Builder timedIn(RequestTimes times) {
            this.times = Objects.requireNonNull(times, "times");
            return this;
        }

        /** Handles the code on the io thread: the processor must not block. */
        public Builder on(int requestCode, RequestProcessor processor) {
            return put(requestCode, new Route(processor, null));
        }

        /**
         * Handles the code on an executor, which may reject it with {@code
         * RejectedExecutionException}.
         */
        public Builder on(int requestCode, RequestProcessor processor, Executor executor) {
            return put(
                    requestCode,
                    new Route(processor, Objects.requireNonNull(executor, "executor")));
        }

        /** The table. */
        public ProcessorTable build() {
            IntObjectMap<Route> copy = new IntObjectHashMap<>(Math.max(8, routes.size() * 2));
            copy.putAll(routes);
            return new ProcessorTable(copy, null, publish, times);
        }

        private Builder put(int requestCode, Route route) {
            if (routes.put(requestCode, route) != null) {
                throw new IllegalArgumentException(
                        "request code " + requestCode + " has two processors");
            }
            return this;
        }
    }
}
