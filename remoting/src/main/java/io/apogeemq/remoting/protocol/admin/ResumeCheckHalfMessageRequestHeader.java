package io.apogeemq.remoting.protocol.admin;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.command.BoundHeader;
import java.util.Objects;

/**
 * Header of RESUME_CHECK_HALF_MESSAGE (323).
 *
 * <p>Source: wire spec, requests-admin, "RESUME_CHECK_HALF_MESSAGE".
 */
public record ResumeCheckHalfMessageRequestHeader(
        @Wire.Sparse String topic, String msgId) // offset id
        implements BoundHeader {

    public ResumeCheckHalfMessageRequestHeader {
        Objects.requireNonNull(topic, "topic");
        Objects.requireNonNull(msgId, "msgId");
    }
}
