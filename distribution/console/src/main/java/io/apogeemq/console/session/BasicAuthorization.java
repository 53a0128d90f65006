package io.apogeemq.console.session;

import io.apogeemq.common.access.Credentials;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Optional;

/** The name and password that a program sends with each request, as {@code curl -u} does (RFC 7617). */
final class BasicAuthorization {
    static final String CHALLENGE = "Basic realm=\"ApogeeMQ\", charset=\"UTF-8\"";

    private static final String SCHEME = "Basic ";

    private BasicAuthorization() {}

    /** Empty if the header is not of this kind, or lacks a name or a password. */
    static Optional<Credentials> read(String header) {
        if (!header.regionMatches(true, 0, SCHEME, 0, SCHEME.length())) {
            return Optional.empty();
        }
        try {
            byte[] decoded = Base64.getDecoder().decode(header.substring(SCHEME.length()).strip());
            String[] parts = new String(decoded, StandardCharsets.UTF_8).split(":", 2);
            return parts.length == 2 ? Entrance.credentials(parts[0], parts[1]) : Optional.empty();
        } catch (IllegalArgumentException noBase64) {
            return Optional.empty();
        }
    }

    /** The token of the session that such requests share. No cookie can hold it. */
    static String token(Credentials credentials) {
        return credentials.accessKey() + ":" + credentials.secretKey();
    }
}
