package io.apogeemq.e2e;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A JVM for Apache's programs, which run for seconds and spend most of them loading classes. */
public final class QuickJvm {
    public static final List<String> OPTIONS =
            List.of(
                    "-XX:+UseSerialGC",
                    "-XX:TieredStopAtLevel=1",
                    "-XX:-UsePerfData",
                    "-XX:+UnlockDiagnosticVMOptions",
                    "-XX:-BytecodeVerificationRemote");

    private QuickJvm() {}

    /** The {@code java} of the tests with these arguments, as a list that can be added to. */
    public static List<String> command(String... arguments) {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(OPTIONS);
        command.addAll(List.of(arguments));
        return command;
    }
}
