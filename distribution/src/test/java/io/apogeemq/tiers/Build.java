package io.apogeemq.tiers;

import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;

/** Compiles the checkout and runs tests. */
interface Build {
    /**
     * @param arguments for Maven
     * @param listener gets the results while the build runs
     * @return false if something has failed that the results don't tell
     */
    boolean run(List<String> arguments, Consumer<ClassResult> listener)
            throws IOException, InterruptedException;

    /** The arguments that run only these tests, each {@code package.Class} or {@code package.Class#a+b}. */
    static List<String> only(Collection<String> tests) {
        StringBuilder units = new StringBuilder("-Dtest=none");
        StringBuilder processes = new StringBuilder("-Dit.test=none");
        for (String test : tests) {
            (test.matches("[^#]*IT(#.*)?") ? processes : units)
                    .append(',')
                    .append(test.replace('.', '/'));
        }
        return List.of(units.toString(), processes.toString());
    }
}
