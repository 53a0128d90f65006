package io.apogeemq.console.session;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.common.access.Credentials;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Optional;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.AlphaChars;
import net.jqwik.api.constraints.CharRange;
import net.jqwik.api.constraints.StringLength;

class BasicAuthorizationTest {
    @Property(tries = 200, seed = "22")
    void readsWhatCurlSends(
            @ForAll @AlphaChars @StringLength(min = 1, max = 20) String name,
            @ForAll @CharRange(from = ' ', to = '~') @StringLength(min = 1, max = 40)
                    String password) {
        byte[] pair = (name + "é:" + password).getBytes(StandardCharsets.UTF_8);

        assertEquals(
                Optional.of(new Credentials(name + "é", password)),
                BasicAuthorization.read("basic " + Base64.getEncoder().encodeToString(pair)));
    }

    @Property(tries = 200, seed = "22")
    void anythingElseIsNoCredentials(@ForAll String text) {
        assertEquals(Optional.empty(), BasicAuthorization.read("Basic !" + text));
        assertEquals(Optional.empty(), BasicAuthorization.read("Bearer " + text));
        assertEquals(
                Optional.empty(),
                BasicAuthorization.read(
                        "Basic "
                                + Base64.getEncoder()
                                        .encodeToString(
                                                (":" + text).getBytes(StandardCharsets.UTF_8))));
    }
}
