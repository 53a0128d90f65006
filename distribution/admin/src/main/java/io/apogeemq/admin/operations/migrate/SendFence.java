package io.apogeemq.admin.operations.migrate;

import java.util.Map;

/** How Apache's broker is made to refuse all sends. */
public final class SendFence {
    /** The setting with the time before which one of Apache's brokers refuses all sends. */
    public static final String SENDS_FROM = "startAcceptSendRequestTimeStamp";

    public static final String YEAR_3000 = "32503680000000";

    private SendFence() {}

    /** Apache's broker takes sends for a read-only topic, and even with a read-only brokerPermission. */
    public static boolean refusesSends(Map<String, String> settings, long nowMillis) {
        return Long.parseLong(settings.getOrDefault(SENDS_FROM, "0").strip()) > nowMillis;
    }
}
