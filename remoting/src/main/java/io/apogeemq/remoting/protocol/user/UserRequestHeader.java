package io.apogeemq.remoting.protocol.user;

import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.HeaderFields;
import io.apogeemq.remoting.command.HeaderWriter;

/**
 * Header of the requests about one user: 3001 to 3004, and 30111 to 30113.
 */
public record UserRequestHeader(String username) implements CommandHeader {

    public static UserRequestHeader read(HeaderFields in) {
        return new UserRequestHeader(in.stringOr("username", ""));
    }

    @Override
    public void write(HeaderWriter out) {
        out.putUnlessEmpty("username", username);
    }
}
