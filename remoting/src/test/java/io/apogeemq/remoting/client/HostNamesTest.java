package io.apogeemq.remoting.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayDeque;
import java.util.Queue;
import org.junit.jupiter.api.Test;

class HostNamesTest {
    private final Queue<Runnable> background = new ArrayDeque<>();
    private final HostNames names = new HostNames(this::ask, background::add);
    private String answer = "127.0.0.1"; // empty: DNS is down

    private InetAddress[] ask(String host) throws UnknownHostException {
        if (answer.isEmpty()) {
            throw new UnknownHostException(host);
        }
        return InetAddress.getAllByName(answer);
    }

    @Test
    void aKeptNameOutlastsAnOutageAndFollowsAMove() throws UnknownHostException {
        names.keep("mq1");
        InetAddress first = names.lookUp("mq1");
        names.lookUp("other");

        answer = "";
        assertThrows(UnknownHostException.class, () -> names.lookUp("other"));
        assertEquals(first, names.lookUp("mq1"));
        assertEquals(first, names.lookUp("mq1"));
        assertEquals(1, background.size());
        background.remove().run();
        assertEquals(first, names.lookUp("mq1"));

        answer = "127.0.0.2";
        background.remove().run();
        assertEquals(answer, names.lookUp("mq1").getHostAddress());
    }
}
