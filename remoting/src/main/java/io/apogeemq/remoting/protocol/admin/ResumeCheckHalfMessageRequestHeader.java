package io.apogeemq.remoting.protocol.admin;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.command.BoundHeader;

/**
 * Header of RESUME_CHECK_HALF_MESSAGE (323).
 *
 * <p>Source: wire spec, requests-admin, "RESUME_CHECK_HALF_MESSAGE".
 */
public record ResumeCheckHalfMessageRequestHeader(
        @Wire.Sparse String topic, String msgId) // offset id
        implements BoundHeader {
    /** The remark of a refusal. Its code is that of others too. */
    public static final String ALREADY_RESUMED = "the transaction was already resumed";
}
