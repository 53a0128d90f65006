package io.apogeemq.remoting.protocol.user;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.command.BoundHeader;

/**
 * Header of the requests about one user's rules, 3006 to 3009.
 *
 * @param subject like {@code User:alice}
 * @param policyType of the rules to delete; by default Custom
 * @param resource of the rules to delete; by default all rules go
 */
public record AclRequestHeader(
        @Wire.Sparse String subject, @Wire.Sparse String policyType, @Wire.Sparse String resource)
        implements BoundHeader {}
