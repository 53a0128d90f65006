package io.apogeemq.remoting.server;

import io.netty.util.collection.IntObjectHashMap;
import io.netty.util.collection.IntObjectMap;
import java.util.Objects;
import java.util.concurrent.Executor;

/** Maps request codes to processors and the threads they run on. Immutable. */
public final class ProcessorTable {
    /** Supports no request: for clients whose servers send none. */
    public static final ProcessorTable NONE = builder().build();

    private final IntObjectMap<Route> routes;
    private final Runnable publish;
    private final RequestTimes times;

    private ProcessorTable(IntObjectMap<Route> routes, Runnable publish, RequestTimes times) {
        this.times = times;
        this.routes = routes;
        this.publish = publish;
    }

    /** Starts an empty table. */
    public static Builder builder() {
        return new Builder();
    }

    /** The route of a request code, or null if it is unsupported. */
    public Route route(int requestCode) {
        return routes.get(requestCode);
    }

    /** Publishes the work staged on this io thread, see {@link Builder#beforeAnswers}. */
    public void publish() {
        publish.run();
    }

    /** Where requests are timed, or null. */
    RequestTimes times() {
        return times;
    }

    /** A processor and its executor; null for the io thread. */
    public record Route(RequestProcessor processor, Executor executor) {}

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
            return put(
                    requestCode, new Route(Objects.requireNonNull(processor, "processor"), null));
        }

        /**
         * Handles the code on an executor, which may reject it with {@code
         * RejectedExecutionException}.
         */
        public Builder on(int requestCode, RequestProcessor processor, Executor executor) {
            Objects.requireNonNull(processor, "processor");
            return put(
                    requestCode,
                    new Route(processor, Objects.requireNonNull(executor, "executor")));
        }

        /** The table. */
        public ProcessorTable build() {
            IntObjectMap<Route> copy = new IntObjectHashMap<>(Math.max(8, routes.size() * 2));
            copy.putAll(routes);
            return new ProcessorTable(copy, publish, times);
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
