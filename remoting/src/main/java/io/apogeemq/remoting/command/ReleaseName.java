package io.apogeemq.remoting.command;

/**
 * Converts protocol version numbers to the names of RocketMQ's releases.
 *
 * <p>Since 4.0.0 each release has an odd number, two above the release before, ten releases to a
 * minor version. Source: the numbers of 4.9.4 (401), 5.0.0 (413) and 5.4.0 (493).
 */
public final class ReleaseName {
    private static final int FIRST_NUMBER = 213; // 4.0.0
    private static final int FIRST_RELEASE = 400;

    private ReleaseName() {}

    /** For example {@code V5_4_0} for 493; the number itself for releases before 4.0.0. */
    public static String of(int version) {
        if (version < FIRST_NUMBER) {
            return Integer.toString(version);
        }
        int release = FIRST_RELEASE + (version - FIRST_NUMBER + 1) / 2;
        String name = "V" + release / 100 + "_" + release / 10 % 10 + "_" + release % 10;
        return version % 2 == 0 ? name + "_SNAPSHOT" : name;
    }
}
