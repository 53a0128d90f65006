package io.apogeemq.remoting.protocol.user;

import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.HeaderFields;
import io.apogeemq.remoting.command.HeaderWriter;

/**
 * Header of DELETE_ACL_CONFIG (51).
 */
public record DeleteAccountRequestHeader(String accessKey) implements CommandHeader {

    public static DeleteAccountRequestHeader read(HeaderFields in) {
        return new DeleteAccountRequestHeader(in.requireString("accessKey"));
    }

    @Override
    public void write(HeaderWriter out) {
        out.put("accessKey", accessKey);
    }
}
