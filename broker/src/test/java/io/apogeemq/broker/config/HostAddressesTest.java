package io.apogeemq.broker.config;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HostAddressesTest {
    @ParameterizedTest
    @CsvSource({
        "2001:db8::1 192.0.2.1 10.0.0.1, '', 10.0.0.1",
        "2001:db8::1 192.0.2.1, '', 192.0.2.1",
        "2001:db8::1%2, '', 2001:db8:0:0:0:0:0:1",
        "2001:db8::1, 172.17.0.1, 2001:db8:0:0:0:0:0:1",
        "'', 172.17.0.1, 172.17.0.1",
        "'', '', 127.0.0.1"
    })
    void advertisesAnAddressThatOtherMachinesReach(String own, String bridged, String expected) {
        assertEquals(expected, HostAddresses.choose(parsed(own), parsed(bridged)));
    }

    private static List<InetAddress> parsed(String addresses) {
        return Stream.of(addresses.split(" "))
                .filter(it -> !it.isEmpty())
                .map(it -> new InetSocketAddress(it, 0).getAddress())
                .toList();
    }
}
