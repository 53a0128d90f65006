package io.apogeemq.broker.failover;

import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * What the parts of an elected broker need to know.
 *
 * @param master the current one; empty if there is none, or if it is this broker
 * @param epochs of the log
 * @param onNotice to be called when the controller announces a change
 * @param onDispute to be called with a master that should give way, since it lacks confirmed messages; true if the logs will decide
 * @param doubts see {@link RoleKeeper#doubts}
 */
public record Election(
        Supplier<Optional<Master>> master,
        LogEpochs epochs,
        Runnable onNotice,
        Predicate<Master> onDispute,
        Predicate<Master> doubts) {}
