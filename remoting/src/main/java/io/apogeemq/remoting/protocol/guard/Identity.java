package io.apogeemq.remoting.protocol.guard;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.json.BoundBody;

/**
 * Body of the reply to WHO_AM_I (30121). A request without a signature is always answered.
 *
 * @param user empty unless the server has verified its signature
 * @param isWhiteAddress whether everything from the asking address passes without a signature
 * @param isLimited whether the user lacks Get on the cluster, and so sees only its own topics and groups
 * @param hasOldPassword whether it has signed with the password that a rotation replaces
 */
public record Identity(
        AccessMode mode,
        @Wire.Default String user,
        @Wire.Name("superUser") boolean isSuperUser,
        @Wire.Name("whiteAddress") boolean isWhiteAddress,
        @Wire.Name("limited") @Wire.Sparse boolean isLimited,
        @Wire.Name("oldPassword") @Wire.Sparse boolean hasOldPassword)
        implements BoundBody {}
