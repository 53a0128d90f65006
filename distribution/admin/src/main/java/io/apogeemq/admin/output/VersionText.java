package io.apogeemq.admin.output;

import io.apogeemq.remoting.command.ReleaseName;

/** Shows protocol version numbers as release names. */
public final class VersionText {
    private VersionText() {}

    /** For example {@code V5_4_0} for 493; the number itself for releases before 4.0.0. */
    public static String of(int version) {
        return ReleaseName.of(version);
    }
}
