package io.apogeemq.common;

/** The seed of random tests. It is fixed, so that no build fails by chance. {@code -Dseed=N} chooses another. */
public final class TestSeed {
    private static final long DEFAULT = 1;

    private TestSeed() {}

    public static long get() {
        return orElse(DEFAULT);
    }

    static long orElse(long fallback) {
        String chosen = System.getProperty("seed", "");
        return chosen.isEmpty() ? fallback : Long.parseLong(chosen);
    }
}
