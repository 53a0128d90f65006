package io.apogeemq.e2e.life;

import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * A fault or an operator's job.
 *
 * @param isPossible whether it may begin now, within what the cluster promises to survive
 * @param begin returns what ends the fault, or finishes the job
 */
record Event(String name, BooleanSupplier isPossible, Supplier<Runnable> begin) {
    static final Runnable NOTHING = () -> {};

    Event(String name, Supplier<Runnable> begin) {
        this(name, () -> true, begin);
    }

    @Override
    public String toString() {
        return name;
    }
}
