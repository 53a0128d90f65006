package io.apogeemq.remoting.protocol.user;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.command.BoundHeader;

/**
 * Header of the requests about one user: 3001 to 3004, and 30111 to 30113.
 */
public record UserRequestHeader(@Wire.Sparse String username) implements BoundHeader {
    /** Our further field for a user that comes from another broker, and so has no new password. */
    public static final String IMPORTED = "imported";
}
