package io.apogeemq.common.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.error.ErrorCategory;
import io.apogeemq.common.error.MqException;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.stream.IntStream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.Chars;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.StringLength;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class AddressSetTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    192.168.0.1             | 192.168.0.1       | 192.168.0.10
                    192.168.0.1             | ::ffff:c0a8:1     | ::c0a8:1
                    192.168.*.*             | 192.168.255.255   | 192.169.0.0
                    192.168.*               | 192.168.3.4       | 192.167.255.255
                    192.168.0.1-100         | 192.168.0.100     | 192.168.0.101
                    192.168.1-10.*          | 192.168.10.200    | 192.168.0.255
                    192.168.0.{1, 3},::1    | 192.168.0.3       | 192.168.0.2
                    10.0.0.1,10.0.0.2       | 10.0.0.2          | 10.0.0.3
                    10.0.0.1; 10.0.0.2      | 10.0.0.2          | 10.0.0.3
                    172.16.0.0/12           | 172.31.255.255    | 172.32.0.0
                    0.0.0.0/0               | 255.255.255.255   | ::1
                    fc00::/7                | fdff::1           | fe00::
                    1050::5:600:300c:*      | 1050::5:600:300c:ffff | 1050::5:600:300d:0
                    2::ac5:78:1-200:*       | 2::ac5:78:1ff:9   | 2::ac5:78:201:0
                    fd00::{1,a}             | fd00::A           | fd00::2
                    fd00:1:*                | fd00:1:2::3       | fd00:2::
                    """)
    void aPatternHasItsAddressesAndNoOthers(String pattern, String inside, String outside) {
        AddressSet set = AddressSet.parse(pattern);

        assertTrue(set.contains(IpAddress.parse(inside)));
        assertFalse(set.contains(IpAddress.parse(outside)));
        assertEquals(set, AddressSet.parse(set.toString()));
    }

    @ParameterizedTest
    @ValueSource(strings = {"*", "*.*.*.*", "*:*:*:*:*:*:*:*", "::/0"})
    void starsAreEverybody(String pattern) {
        assertTrue(AddressSet.parse(pattern).contains(IpAddress.parse("10.0.0.1")));
        assertTrue(AddressSet.parse(pattern).contains(IpAddress.parse("ffff::1")));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "localhost", "cafe", "10", "10.0.0", "10.0.0.256", "10.*.0.1", "10.0.0.9-1",
                        "10.0.1-2.3",
                "10.0.0.0/33", "10.0.0.0/", "::/129", "10.0.0.{1,", "10.0.0.{}", "10.0.0.1:80",
                        "1:2", "fe80::1%eth0"
            })
    void refusesWhatIsNoPattern(String text) {
        MqException problem = assertThrows(MqException.class, () -> AddressSet.parse(text));

        assertTrue(problem.getMessage().contains("no address pattern"), problem.getMessage());
    }

    @Test
    void hasALimit() {
        var many =
                IntStream.rangeClosed(0, AddressSet.MAX_RANGES)
                        .mapToObj(i -> "10.0." + i / 256 + "." + i % 256);

        assertThrows(MqException.class, () -> AddressSet.of(many.toList()));
    }

    @Property(tries = 500)
    void aNetworkHasTheAddressesWithItsPrefix(
            @ForAll long high,
            @ForAll long low,
            @ForAll @IntRange(max = 128) int prefix,
            @ForAll @IntRange(max = 127) int flipped) {
        var base = new IpAddress(high | Long.MIN_VALUE, low);
        BigInteger bit = BigInteger.ONE.shiftLeft(127 - flipped);
        var other =
                new IpAddress(base.high() ^ bit.shiftRight(64).longValue(), low ^ bit.longValue());

        assertEquals(flipped >= prefix, AddressSet.parse(base + "/" + prefix).contains(other));
    }

    @Property(tries = 2000)
    void anyTextIsReadOrRefused(
            @ForAll
                    @StringLength(max = 14)
                    @Chars({'1', '0', 'f', '.', ':', '*', '-', '/', '{', '}', ','})
                    String text) {
        try {
            AddressSet set = AddressSet.parse(text);
            assertEquals(set, AddressSet.parse(set.toString()));
        } catch (MqException e) {
            assertEquals(ErrorCategory.CALLER, e.category());
        }
    }

    @Test
    void aPeersAddressEqualsItsText() throws UnknownHostException {
        IpAddress peer = IpAddress.of(InetAddress.getByAddress(new byte[] {(byte) 200, 1, 2, 3}));

        assertEquals(IpAddress.parse("200.1.2.3"), peer);
        assertEquals("200.1.2.3", peer.toString());
    }
}
