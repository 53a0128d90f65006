package io.apogeemq.console.session;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.concurrent.ManualClock;
import java.net.InetAddress;
import java.net.UnknownHostException;
import org.junit.jupiter.api.Test;

class WrongPasswordsTest {
    private final ManualClock clock = new ManualClock();
    private final WrongPasswords wrong = new WrongPasswords(clock);

    @Test
    void blocksOneNetworkOfIpv6ForAMinute() throws UnknownHostException {
        for (int i = 0; i < WrongPasswords.MAX_PER_ADDRESS; i++) {
            assertFalse(wrong.blocks(InetAddress.getByName("2001:db8::1")));
            wrong.count(InetAddress.getByName("2001:db8::" + i));
        }

        assertTrue(wrong.blocks(InetAddress.getByName("2001:db8::ffff")));
        assertFalse(wrong.blocks(InetAddress.getByName("2001:db8:1::1")));
        clock.advance(WrongPasswords.WINDOW);
        assertFalse(wrong.blocks(InetAddress.getByName("2001:db8::ffff")));
    }

    @Test
    void blocksAllWhenManyAddressesGuess() throws UnknownHostException {
        for (int i = 0; i < WrongPasswords.MAX_IN_ALL; i++) {
            wrong.count(InetAddress.getByName("192.0.2." + i % 100));
        }

        assertTrue(wrong.blocks(InetAddress.getByName("198.51.100.1")));
    }
}
