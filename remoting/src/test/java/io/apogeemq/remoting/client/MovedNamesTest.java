package io.apogeemq.remoting.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import org.junit.jupiter.api.Test;

class MovedNamesTest {
    private static final InetAddress OLD =
            NetUtil.createInetAddressFromIpAddressString("127.0.0.1");
    private static final InetAddress NEW =
            NetUtil.createInetAddressFromIpAddressString("127.0.0.2");
    private static final InetAddress DEAD =
            NetUtil.createInetAddressFromIpAddressString("127.0.0.3");

    private final Map<String, List<InetAddress>> dns = new HashMap<>();
    private final Queue<Runnable> checks = new ArrayDeque<>();
    private final HostNames names = new HostNames(this::ask, refresh -> {});
    private final MovedNames moved =
            new MovedNames(names, it -> !it.getAddress().equals(DEAD), checks::add);

    @Test
    void aConnectionToAFormerAddressIsClosedAndTheNextGetsTheNewOne() throws UnknownHostException {
        names.keep("mq1");
        EmbeddedChannel wrong = connect("mq1");
        dns.put("mq1", List.of(NEW));
        checks.remove().run();

        assertFalse(wrong.isOpen());
        assertEquals(NEW, names.lookUp("mq1"));
        assertEquals(0, checks.size());
    }

    @Test
    void itOutlastsAnOutageARotationAndAnAnswerThatLeadsNowhere() throws UnknownHostException {
        EmbeddedChannel right = connect("mq1");
        connect("mq1");
        dns.clear();
        checks.remove().run();
        dns.put("mq1", List.of(NEW, OLD));
        checks.remove().run();
        dns.put("mq1", List.of(DEAD));
        checks.remove().run();

        assertTrue(right.isOpen());
        assertEquals(1, checks.size());
    }

    @Test
    void anotherServerDoesNotStandInForOneThatIsDown() throws UnknownHostException {
        EmbeddedChannel right = connect("mq2");
        EmbeddedChannel wrong = connect("mq1");
        dns.put("mq1", List.of(DEAD));
        checks.remove().run();
        checks.remove().run();

        assertTrue(right.isOpen());
        assertFalse(wrong.isOpen());
    }

    @Test
    void aNameThatGivesItsAddressesInTurnsKeepsThoseThatReturn() throws UnknownHostException {
        EmbeddedChannel right = connect("balancer");
        for (InetAddress answer : List.of(OLD, DEAD, OLD, NEW, NEW, OLD, NEW)) {
            dns.put("balancer", List.of(answer));
            checks.remove().run();
            assertTrue(right.isOpen());
        }

        for (int i = 0; i < 200 && !checks.isEmpty(); i++) {
            checks.remove().run();
        }
        assertFalse(right.isOpen());
    }

    private EmbeddedChannel connect(String host) throws UnknownHostException {
        dns.put(host, List.of(OLD));
        var channel = new EmbeddedChannel();
        moved.watch(host, new InetSocketAddress(names.lookUp(host), 9876), channel);
        return channel;
    }

    private InetAddress[] ask(String host) throws UnknownHostException {
        if (!dns.containsKey(host)) {
            throw new UnknownHostException(host);
        }
        return dns.get(host).toArray(InetAddress[]::new);
    }
}
