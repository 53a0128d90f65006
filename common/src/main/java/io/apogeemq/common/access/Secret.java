package io.apogeemq.common.access;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.MessageDigest;

/** A user's password, which is the key of its signatures. It is compared in constant time, and never printed. */
public final class Secret {
    /** Stands for a secret in every text and answer. */
    public static final String MASK = "******";

    /** Longest secret. */
    public static final int MAX_CHARS = 1024;

    private final byte[] bytes;

    private Secret(byte[] bytes) {
        this.bytes = bytes;
    }

    public static Secret of(String text) {
        if (text.isBlank() || text.length() > MAX_CHARS) {
            throw Words.invalid("a password needs 1 to " + MAX_CHARS + " characters");
        }
        return new Secret(text.getBytes(UTF_8));
    }

    /** A copy, in UTF-8. */
    public byte[] bytes() {
        return bytes.clone();
    }

    /** For signing and encrypting only. */
    public String reveal() {
        return new String(bytes, UTF_8);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Secret secret && MessageDigest.isEqual(bytes, secret.bytes);
    }

    /** The same for all, since a hash code may be printed. */
    @Override
    public int hashCode() {
        return 1;
    }

    @Override
    public String toString() {
        return MASK;
    }
}
