package io.apogeemq.remoting.protocol.user;

import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.HeaderFields;
import io.apogeemq.remoting.command.HeaderWriter;

/**
 * Header of AUTH_LIST_ACL (3010). Each filter is a part of the text.
 */
public record ListAclsRequestHeader(String subjectFilter, String resourceFilter)
        implements CommandHeader {

    public static ListAclsRequestHeader read(HeaderFields in) {
        return new ListAclsRequestHeader(
                in.stringOr("subjectFilter", ""), in.stringOr("resourceFilter", ""));
    }

    @Override
    public void write(HeaderWriter out) {
        out.putUnlessEmpty("subjectFilter", subjectFilter);
        out.putUnlessEmpty("resourceFilter", resourceFilter);
    }
}
