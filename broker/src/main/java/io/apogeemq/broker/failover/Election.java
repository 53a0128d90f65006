package io.apogeemq.broker.failover;

import java.util.Optional;
import java.util.function.Supplier;

/**
 * What the parts of an elected broker need to know.
 *
 * @param master the current one; empty if there is none, or if it is this broker
 * @param epochs of the log
 * @param onNotice to be called when the controller announces a change
 */
public record Election(Supplier<Optional<Master>> master, LogEpochs epochs, Runnable onNotice) {}
