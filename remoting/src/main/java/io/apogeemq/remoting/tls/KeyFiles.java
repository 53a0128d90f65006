package io.apogeemq.remoting.tls;

import static java.util.Objects.requireNonNull;

import java.nio.file.Path;

/**
 * The PEM files by which one side proves who it is. Both may be the same file.
 *
 * @param certificate its certificate, and those of intermediate authorities
 * @param password of the key; empty if that is not encrypted
 */
public record KeyFiles(Path certificate, Path key, String password) {
    public KeyFiles {
        requireNonNull(certificate, "certificate");
        requireNonNull(key, "key");
        requireNonNull(password, "password");
    }

    /** With a key that is not encrypted. */
    public KeyFiles(Path certificate, Path key) {
        this(certificate, key, "");
    }

    /** Leaves out the password. */
    @Override
    public String toString() {
        return "KeyFiles[certificate=" + certificate + ", key=" + key + ']';
    }
}
