package io.apogeemq.remoting.protocol.guard;

import static java.util.Objects.requireNonNull;

import io.apogeemq.remoting.json.JsonBody;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.json.JsonOut;
import io.apogeemq.remoting.json.WireJson;
import java.util.List;

/**
 * Body of the reply to GET_ACCESS_STATE (30120). Addresses are patterns, as they were written.
 *
 * @param authorizes whether the rules of users apply, beyond their signatures
 * @param adminAddresses empty: all
 * @param whiteAddresses from where everything passes without a signature
 * @param rulesProblem why the rules are older than their file; empty if they are not
 * @param refusals requests that were refused, or would have been, in the server's current role
 * @param certificateExpiresMillis 0 if none is configured
 * @param summary one line that says what is open to whom
 */
public record AccessState(
        AccessMode mode,
        boolean authorizes,
        String bindAddress,
        List<String> adminAddresses,
        List<String> trustedServerAddresses,
        List<String> whiteAddresses,
        boolean hasInnerCredentials,
        boolean audits,
        String rulesProblem,
        long refusals,
        boolean enforcesTls,
        long certificateExpiresMillis,
        String summary)
        implements JsonBody {

    public AccessState {
        requireNonNull(mode, "mode");
        requireNonNull(bindAddress, "bindAddress");
        adminAddresses = List.copyOf(adminAddresses);
        trustedServerAddresses = List.copyOf(trustedServerAddresses);
        whiteAddresses = List.copyOf(whiteAddresses);
        requireNonNull(rulesProblem, "rulesProblem");
        requireNonNull(summary, "summary");
    }

    public static AccessState fromJson(byte[] body) {
        JsonObject in = WireJson.object(body);
        return new AccessState(
                AccessMode.named(in.requireString("mode")),
                in.booleanOr("authorizes", false),
                in.stringOr("bindAddress", ""),
                in.arrayOrEmpty("adminAddresses").toStrings(),
                in.arrayOrEmpty("trustedServerAddresses").toStrings(),
                in.arrayOrEmpty("whiteAddresses").toStrings(),
                in.booleanOr("innerCredentials", false),
                in.booleanOr("audits", false),
                in.stringOr("rulesProblem", ""),
                in.longOr("refusals", 0),
                in.booleanOr("enforcesTls", false),
                in.longOr("certificateExpiresMillis", 0),
                in.stringOr("summary", ""));
    }

    @Override
    public void write(JsonOut out) {
        out.beginObject()
                .strings("adminAddresses", adminAddresses)
                .member("audits", audits)
                .member("authorizes", authorizes)
                .member("bindAddress", bindAddress)
                .member("certificateExpiresMillis", certificateExpiresMillis)
                .member("enforcesTls", enforcesTls)
                .member("innerCredentials", hasInnerCredentials)
                .member("mode", mode.name())
                .member("refusals", refusals)
                .member("rulesProblem", rulesProblem)
                .member("summary", summary)
                .strings("trustedServerAddresses", trustedServerAddresses)
                .strings("whiteAddresses", whiteAddresses)
                .endObject();
    }
}
