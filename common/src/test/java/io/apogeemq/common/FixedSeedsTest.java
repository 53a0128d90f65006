package io.apogeemq.common;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Optional;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.lifecycle.AddLifecycleHook;
import net.jqwik.api.lifecycle.AroundPropertyHook;
import net.jqwik.api.lifecycle.PropertyExecutionResult;
import net.jqwik.api.lifecycle.PropertyExecutor;
import net.jqwik.api.lifecycle.PropertyLifecycleContext;

class FixedSeedsTest {
    private long expectedSeed;

    @Property(tries = 2)
    @AddLifecycleHook(CheckSeed.class)
    void aPropertyWithoutASeedGetsTheSharedOne(@ForAll long unused) {
        expectedSeed = TestSeed.get();
    }

    @Property(tries = 2, seed = "23")
    @AddLifecycleHook(CheckSeed.class)
    void aPropertyKeepsItsOwnSeedUnlessTheRunChoosesOne(@ForAll long unused) {
        expectedSeed = Long.getLong("seed", 23);
    }

    /** Only a hook can see which seed jqwik has used. */
    static final class CheckSeed implements AroundPropertyHook {
        @Override
        public PropertyExecutionResult aroundProperty(
                PropertyLifecycleContext context, PropertyExecutor property) {
            PropertyExecutionResult result = property.execute();
            long expected = ((FixedSeedsTest) context.testInstance()).expectedSeed;
            assertEquals(Optional.of(Long.toString(expected)), result.seed());
            return result;
        }
    }
}
