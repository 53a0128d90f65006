package io.apogeemq.broker.failover;

/** The role that the controller has given a broker. Other threads see its epoch and lease change together. */
sealed interface Assignment {
    Assignment NONE = new None();

    /** The broker has not heard of a master yet, or must not go on with the last one. */
    record None() implements Assignment {}

    /** The broker is a slave. */
    record Following(Master master) implements Assignment {}

    /**
     * The broker is the master.
     *
     * @param leaseEndNanos until then, the controller can't have elected another
     */
    record Leading(int epoch, long leaseEndNanos) implements Assignment {}
}
