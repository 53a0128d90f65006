package io.apogeemq.admin.cli.bench;

import io.apogeemq.client.producer.Producer;
import io.apogeemq.client.producer.TransactionProducer;
import io.apogeemq.client.producer.TransactionState;
import io.apogeemq.common.message.Message;

/**
 * Commits one transaction after the other on each of several threads, through the client library.
 */
final class ClientTransactions implements LoadRun {
    private final BenchOptions options;
    private final Meter meter;
    private final LoadThreads threads;
    private final Pacer pacer;
    private final TransactionProducer producer;

    ClientTransactions(BenchOptions options, Meter meter) {
        this.options = options;
        this.meter = meter;
        this.threads = new LoadThreads(meter);
        this.pacer = new Pacer(options.ratePerSecond());
        this.producer =
                TransactionProducer.builder()
                        .sending(
                                Producer.builder()
                                        .nameServers(options.nameServers())
                                        .credentials(options.credentials())
                                        .tls(options.tls())
                                        .group("bench-transactions"))
                        .checker(half -> TransactionState.COMMIT)
                        .build();
    }

    @Override
    public void start() {
        for (int i = 0; i < options.connections(); i++) {
            threads.start("bench-transaction-" + i, this::commitOneByOne);
        }
    }

    private void commitOneByOne() {
        Message message = Message.of(options.topic(), new byte[options.bodyBytes()]);
        while (!threads.isStopping()) {
            long since = pacer.awaitTurn();
            producer.send(message, id -> TransactionState.COMMIT);
            meter.done(1);
            meter.latency(System.nanoTime() - since);
        }
    }

    @Override
    public boolean isFinished() {
        return threads.areDone();
    }

    @Override
    public void close() {
        threads.requestStop();
        threads.awaitEnd();
        threads.close();
        producer.close();
    }
}
