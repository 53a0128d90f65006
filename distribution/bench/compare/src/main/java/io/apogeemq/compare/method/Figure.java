package io.apogeemq.compare.method;

/** What a round measures. */
public enum Figure {
    SERVER_CPU("server CPU, µs a message"),
    CLIENT_CPU("client CPU, µs a message"),
    RATE("messages a second"),
    ANSWER_P50("until the answer, p50 ms"),
    ANSWER_P99("until the answer, p99 ms"),
    DELIVERY_P50("from send to consumer, p50 ms"),
    DELIVERY_P99("from send to consumer, p99 ms"),
    SEND_RATE("sent a second"),
    SEND_SERVER_CPU("sending: server CPU, µs a message"),
    SEND_CLIENT_CPU("sending: client CPU, µs a message"),
    CONSUME_RATE("consumed a second"),
    CONSUME_SERVER_CPU("consuming: server CPU, µs a message"),
    CONSUME_CLIENT_CPU("consuming: client CPU, µs a message"),
    START_CPU("CPU, s"),
    START_TIME("until it is ready, s"),
    START_MEMORY("resident memory, MiB");

    private final String title;

    Figure(String title) {
        this.title = title;
    }

    public String title() {
        return title;
    }

    public boolean isMoreBetter() {
        return this == RATE || this == SEND_RATE || this == CONSUME_RATE;
    }
}
