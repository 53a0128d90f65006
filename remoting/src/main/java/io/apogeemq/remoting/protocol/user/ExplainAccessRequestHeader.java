package io.apogeemq.remoting.protocol.user;

import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.HeaderFields;
import io.apogeemq.remoting.command.HeaderWriter;

/**
 * Header of EXPLAIN_ACCESS (30110).
 *
 * @param resource like {@code Topic:orders}
 * @param sourceIp by default the address of who asks
 */
public record ExplainAccessRequestHeader(
        String username, String action, String resource, String sourceIp) implements CommandHeader {

    public static ExplainAccessRequestHeader read(HeaderFields in) {
        return new ExplainAccessRequestHeader(
                in.requireString("username"),
                in.requireString("action"),
                in.requireString("resource"),
                in.stringOr("sourceIp", ""));
    }

    @Override
    public void write(HeaderWriter out) {
        out.put("username", username);
        out.put("action", action);
        out.put("resource", resource);
        out.putUnlessEmpty("sourceIp", sourceIp);
    }
}
