package io.apogeemq.remoting.protocol.guard;

import static java.util.Objects.requireNonNull;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.json.BoundBody;
import java.util.List;

/**
 * Body of the reply to GET_ACCESS_STATE (30120). Addresses are patterns, as they were written.
 *
 * @param authorizes whether the rules of users apply, beyond their signatures
 * @param adminAddresses empty, from a server of 0.9 or earlier: all
 * @param whiteAddresses from where everything passes without a signature
 * @param rulesProblem why the rules are older than their file; empty if they are not
 * @param refusals requests that were refused, or would have been, in the server's current role
 * @param certificateExpiresMillis 0 if none is configured
 * @param summary one line that says what is open to whom
 */
public record AccessState(
        AccessMode mode,
        boolean authorizes,
        @Wire.Default String bindAddress,
        List<String> adminAddresses,
        List<String> trustedServerAddresses,
        List<String> whiteAddresses,
        @Wire.Name("innerCredentials") boolean hasInnerCredentials,
        boolean audits,
        @Wire.Default String rulesProblem,
        @Wire.Default long refusals,
        boolean enforcesTls,
        @Wire.Default long certificateExpiresMillis,
        @Wire.Default String summary)
        implements BoundBody {

    public AccessState {
        requireNonNull(mode, "mode");
        requireNonNull(bindAddress, "bindAddress");
        adminAddresses = List.copyOf(adminAddresses);
        trustedServerAddresses = List.copyOf(trustedServerAddresses);
        whiteAddresses = List.copyOf(whiteAddresses);
        requireNonNull(rulesProblem, "rulesProblem");
        requireNonNull(summary, "summary");
    }
}
