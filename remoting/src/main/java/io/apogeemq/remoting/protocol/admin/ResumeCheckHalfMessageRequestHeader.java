package io.apogeemq.remoting.protocol.admin;

import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.HeaderFields;
import io.apogeemq.remoting.command.HeaderWriter;
import java.util.Objects;

/**
 * Header of RESUME_CHECK_HALF_MESSAGE (323).
 *
 * <p>Source: wire spec, requests-admin, "RESUME_CHECK_HALF_MESSAGE".
 */
public record ResumeCheckHalfMessageRequestHeader(String topic, String msgId) // offset id
        implements CommandHeader {

    public ResumeCheckHalfMessageRequestHeader {
        Objects.requireNonNull(topic, "topic");
        Objects.requireNonNull(msgId, "msgId");
    }

    public static ResumeCheckHalfMessageRequestHeader read(HeaderFields in) {
        return new ResumeCheckHalfMessageRequestHeader(
                in.stringOr("topic", ""), in.requireString("msgId"));
    }

    @Override
    public void write(HeaderWriter out) {
        out.putUnlessEmpty("topic", topic);
        out.put("msgId", msgId);
    }
}
