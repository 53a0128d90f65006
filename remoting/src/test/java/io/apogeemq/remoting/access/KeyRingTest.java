package io.apogeemq.remoting.access;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.common.access.Secret;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class KeyRingTest {
    private static final Secret A = Secret.of("key a");
    private static final Secret B = Secret.of("key b");
    private static final List<Secret> PASSWORDS =
            List.of(Secret.of("new \"密码\""), Secret.of("old"));
    private static final KeyRing BOTH = new KeyRing(List.of(A, B), List.of());

    @Test
    void anyOneKeyOpens() {
        List<String> sealed = BOTH.seal("alice", PASSWORDS);

        assertEquals(Optional.of(new KeyRing.Opened(PASSWORDS, true)), BOTH.open("alice", sealed));
        assertEquals(
                Optional.of(new KeyRing.Opened(PASSWORDS, false)),
                new KeyRing(List.of(B), List.of()).open("alice", sealed));
    }

    @Test
    void aBoxOpensForNoOtherUserAndNotWhenDamaged() {
        String box = BOTH.seal("alice", PASSWORDS).get(0);
        String flipped =
                box.substring(0, 20) + (box.charAt(20) == 'A' ? 'B' : 'A') + box.substring(21);

        assertEquals(Optional.empty(), BOTH.open("bob", List.of(box)));
        assertEquals(
                Optional.empty(),
                BOTH.open("alice", List.of(flipped, box.substring(0, 24), "", "?")));
    }

    /** Made with another implementation of the documented format: stores must open in every later release. */
    @Test
    void opensTheFirstFormat() {
        assertEquals(
                List.of(Secret.of("pw")),
                BOTH.open(
                                "alice",
                                List.of(
                                        "AQABAgMEBQYHCAkKC0BdvtXM0UHiiKVxYh+qAKu0vodeEgz/hn5aJje6xhUWsxs="))
                        .orElseThrow()
                        .secrets());
    }
}
