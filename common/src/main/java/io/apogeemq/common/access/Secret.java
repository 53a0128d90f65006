package io.apogeemq.common.access;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.MessageDigest;

/** A user's password, which is the key of its signatures. It is compared in constant time, and never printed. */
public final class Secret {
    /** Stands for a secret in every text and answer. */
    public static final String MASK = "******";

    /** Longest secret. */
    public static final int MAX_CHARS = 1024;

    private final String text;

    private Secret(String text) {
        this.text = text;
    }

    public static Secret of(String text) {
        if (text.isBlank() || text.length() > MAX_CHARS) {
            throw Words.invalid("a password needs 1 to " + MAX_CHARS + " characters");
        }
        return new Secret(text);
    }

    /** A copy, in UTF-8. */
    public byte[] bytes() {
        return text.getBytes(UTF_8);
    }

    /** For signing and encrypting only. Always the same object, so a keyed MAC can be cached for it. */
    public String reveal() {
        return text;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Secret secret && MessageDigest.isEqual(bytes(), secret.bytes());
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
