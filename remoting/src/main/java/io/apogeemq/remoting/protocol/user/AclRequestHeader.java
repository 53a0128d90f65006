package io.apogeemq.remoting.protocol.user;

import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.HeaderFields;
import io.apogeemq.remoting.command.HeaderWriter;

/**
 * Header of the requests about one user's rules, 3006 to 3009.
 *
 * @param subject like {@code User:alice}
 * @param policyType of the rules to delete; by default Custom
 * @param resource of the rules to delete; by default all rules go
 */
public record AclRequestHeader(String subject, String policyType, String resource)
        implements CommandHeader {

    public static AclRequestHeader read(HeaderFields in) {
        return new AclRequestHeader(
                in.stringOr("subject", ""),
                in.stringOr("policyType", ""),
                in.stringOr("resource", ""));
    }

    @Override
    public void write(HeaderWriter out) {
        out.putUnlessEmpty("subject", subject);
        out.putUnlessEmpty("policyType", policyType);
        out.putUnlessEmpty("resource", resource);
    }
}
