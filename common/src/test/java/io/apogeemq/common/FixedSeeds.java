package io.apogeemq.common;

import net.jqwik.api.lifecycle.AroundPropertyHook;
import net.jqwik.api.lifecycle.PropagationMode;
import net.jqwik.api.lifecycle.PropertyExecutionResult;
import net.jqwik.api.lifecycle.PropertyExecutor;
import net.jqwik.api.lifecycle.PropertyLifecycleContext;

/**
 * Gives the {@link TestSeed} to every property that names no seed. {@code -Dseed=N} also replaces
 * those that are named. Registered as a jqwik service.
 */
public final class FixedSeeds implements AroundPropertyHook {
    @Override
    public PropagationMode propagateTo() {
        return PropagationMode.ALL_DESCENDANTS;
    }

    @Override
    public PropertyExecutionResult aroundProperty(
            PropertyLifecycleContext context, PropertyExecutor property) {
        long seed =
                context.attributes()
                        .seed()
                        .map(Long::parseLong)
                        .map(TestSeed::orElse)
                        .orElseGet(TestSeed::get);
        context.attributes().setSeed(Long.toString(seed));
        return property.execute();
    }
}
