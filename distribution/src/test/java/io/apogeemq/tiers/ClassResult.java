package io.apogeemq.tiers;

import java.nio.file.Path;

/**
 * How a test class has ended. {@code io.apogeemq.common.ResultRecorder} writes these fields as a line,
 * with tabs between them. The last line of a class counts.
 *
 * @param module the folder of its module
 * @param reason a failure, or why a test was skipped
 */
record ClassResult(
        String name,
        Outcome outcome,
        int passed,
        int failed,
        int skipped,
        long cpuMillis,
        long millis,
        Path module,
        String reason) {

    enum Outcome {
        PASSED,
        /** Nothing has failed, but this machine could not run what the class is to show. */
        NOT_SHOWN,
        /** It has failed only in ways that a busy machine explains. */
        LATE,
        FAILED,
        /** It still runs, or its JVM has died. */
        UNFINISHED
    }

    static ClassResult parse(String line) {
        String[] fields = line.split("\t", -1);
        return new ClassResult(
                fields[0],
                Outcome.valueOf(fields[1]),
                Integer.parseInt(fields[2]),
                Integer.parseInt(fields[3]),
                Integer.parseInt(fields[4]),
                Long.parseLong(fields[5]),
                Long.parseLong(fields[6]),
                Path.of(fields[7]),
                fields[8]);
    }

    boolean isFailure() {
        return outcome != Outcome.PASSED && outcome != Outcome.NOT_SHOWN;
    }

    String simpleName() {
        return name.substring(name.lastIndexOf('.') + 1);
    }

    /** The folder with its stack traces and its output. */
    Path reports() {
        return module.resolve(
                name.endsWith("IT") ? "target/failsafe-reports" : "target/surefire-reports");
    }
}
