package io.apogeemq.remoting.protocol.user;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.json.BoundBody;
import java.util.List;

/**
 * Body of COMPARE_PASSWORDS (30114) and of its reply. The values are points of Curve25519 in Base64. Immutable.
 *
 * @param users whose passwords are compared as a whole; only in the request
 * @param own this broker's passwords, blinded with its key; only in the reply
 * @param other in the request, what another broker has answered as its own; in the reply, that blinded once more
 */
public record PasswordComparison(
        @Wire.Sparse List<String> users, @Wire.Sparse String own, @Wire.Sparse String other)
        implements BoundBody {
    public PasswordComparison {
        users = List.copyOf(users);
    }
}
