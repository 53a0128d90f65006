package io.apogeemq.grpc.message;

import com.google.protobuf.Timestamp;

/** Converts protobuf's times to milliseconds and back. Values out of range become the largest or smallest. */
public final class Times {
    private static final long MAX_SECONDS = Long.MAX_VALUE / 2000;
    private static final int NANOS_OF_A_MILLI = 1_000_000;

    private Times() {}

    public static long millis(Timestamp time) {
        return millis(time.getSeconds(), time.getNanos());
    }

    public static long millis(com.google.protobuf.Duration duration) {
        return millis(duration.getSeconds(), duration.getNanos());
    }

    private static long millis(long seconds, int nanos) {
        return 1000 * Math.max(-MAX_SECONDS, Math.min(MAX_SECONDS, seconds))
                + nanos / NANOS_OF_A_MILLI;
    }

    public static Timestamp timestamp(long millis) {
        return Timestamp.newBuilder()
                .setSeconds(Math.floorDiv(millis, 1000))
                .setNanos(Math.floorMod(millis, 1000) * NANOS_OF_A_MILLI)
                .build();
    }

    public static com.google.protobuf.Duration duration(long millis) {
        return com.google.protobuf.Duration.newBuilder()
                .setSeconds(millis / 1000)
                .setNanos((int) (millis % 1000) * NANOS_OF_A_MILLI)
                .build();
    }
}
