package io.apogeemq.admin.cli.bench;

import io.apogeemq.common.access.Credentials;
import io.apogeemq.remoting.tls.ClientTls;
import java.nio.file.Path;
import java.time.Duration;

/**
 * The settings of a load.
 *
 * @param load the kind of load
 * @param way raw frames or the client library
 * @param nameServers list separated by semicolons
 * @param credentials sign all requests
 * @param tls of all connections
 * @param topic created if missing
 * @param topics number of topics; if several, {@code topic} begins their names
 * @param keepsTopics whether several topics stay after the load
 * @param queues number of queues of each topic on each master
 * @param bodyBytes body size of each message
 * @param connections raw: sockets to each master, each with its own thread
 * @param window requests in flight per connection
 * @param batch messages per batch or pull
 * @param ratePerSecond total requests per second; 0: as fast as the window allows
 * @param duration measured time, or time limit of a drain
 * @param warmUp duration of the warm-up with the same load
 * @param warmsUpUntilCompiled whether the warm-up ends early, when the JIT compilers have gone quiet
 * @param messages drain, delayed: number of messages to send
 * @param directory disk: directory of the test file
 * @param brokerPid process id of the broker; 0: the process that listens on its port
 */
record BenchOptions(
        Load load,
        Way way,
        String nameServers,
        Credentials credentials,
        ClientTls tls,
        String topic,
        int topics,
        boolean keepsTopics,
        int queues,
        int bodyBytes,
        int connections,
        int window,
        int batch,
        double ratePerSecond,
        Duration duration,
        Duration warmUp,
        boolean warmsUpUntilCompiled,
        long messages,
        Path directory,
        long brokerPid) {

    static final String DEFAULT_TOPIC = "Bench";

    boolean hasSingleTopic() {
        return topics == 1 && load != Load.TOPICS;
    }

    enum Load {
        /** Single sends, pipelined. */
        PRODUCE,
        /** Batch sends. */
        BATCH,
        /** One send at a time on each connection. */
        SYNC,
        /** Pulls of stored messages. */
        DRAIN,
        /** Single sends with a delay of one second, measured until all are delivered. */
        DELAYED,
        /**
         * Messages with a delivery time, spread evenly over the measured seconds; latency counts from
         * that time until a consumer has them.
         */
        TIMED,
        /** The same, with all messages of a second due at its beginning. */
        BURST,
        /** Transactions that are committed, through the client library. */
        TRANSACTION,
        /**
         * Sends at a fixed rate, received by long polling; latency counts from the scheduled send.
         */
        E2E,
        /** Topics that are created one after the other; each counts as a message. */
        TOPICS,
        /** Sequential fsyncs of a file, without a broker. */
        DISK
    }

    enum Way {
        RAW,
        CLIENT
    }
}
