package io.apogeemq.remoting.protocol.user;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.command.BoundHeader;

/**
 * Header of AUTH_LIST_ACL (3010). Each filter is a part of the text.
 */
public record ListAclsRequestHeader(
        @Wire.Sparse String subjectFilter, @Wire.Sparse String resourceFilter)
        implements BoundHeader {}
