package io.apogeemq.client.producer;

import io.apogeemq.remoting.code.ResponseCode;

/**
 * How safely a message is stored when its broker answers. A send returns only with the first
 * status. The others come in a {@link SendNotConfirmedException}, and tell what was missing.
 */
public enum SendStatus {
    /** Stored, flushed and replicated as configured. */
    SEND_OK,
    /** Stored, but the flush to disk timed out. */
    FLUSH_DISK_TIMEOUT,
    /** Stored, but replication timed out. */
    FLUSH_SLAVE_TIMEOUT,
    /** Stored, but no replica is available. */
    SLAVE_NOT_AVAILABLE;

    /** Whether the response code means that the message is stored. */
    static boolean isStored(int responseCode) {
        return responseCode == ResponseCode.SUCCESS
                || responseCode == ResponseCode.FLUSH_DISK_TIMEOUT
                || responseCode == ResponseCode.FLUSH_SLAVE_TIMEOUT
                || responseCode == ResponseCode.SLAVE_NOT_AVAILABLE;
    }

    static SendStatus ofResponse(int responseCode) {
        return switch (responseCode) {
            case ResponseCode.SUCCESS -> SEND_OK;
            case ResponseCode.FLUSH_DISK_TIMEOUT -> FLUSH_DISK_TIMEOUT;
            case ResponseCode.FLUSH_SLAVE_TIMEOUT -> FLUSH_SLAVE_TIMEOUT;
            case ResponseCode.SLAVE_NOT_AVAILABLE -> SLAVE_NOT_AVAILABLE;
            default -> throw new AssertionError("code " + responseCode + " stores nothing");
        };
    }
}
