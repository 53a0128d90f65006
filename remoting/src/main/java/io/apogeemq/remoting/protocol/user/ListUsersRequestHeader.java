package io.apogeemq.remoting.protocol.user;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.command.BoundHeader;

/**
 * Header of AUTH_LIST_USER (3005).
 *
 * @param filter a part of the name
 */
public record ListUsersRequestHeader(@Wire.Sparse String filter) implements BoundHeader {}
