package io.apogeemq.remoting.protocol.user;

import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.HeaderFields;
import io.apogeemq.remoting.command.HeaderWriter;

/**
 * Header of AUTH_LIST_USER (3005).
 *
 * @param filter a part of the name
 */
public record ListUsersRequestHeader(String filter) implements CommandHeader {

    public static ListUsersRequestHeader read(HeaderFields in) {
        return new ListUsersRequestHeader(in.stringOr("filter", ""));
    }

    @Override
    public void write(HeaderWriter out) {
        out.putUnlessEmpty("filter", filter);
    }
}
