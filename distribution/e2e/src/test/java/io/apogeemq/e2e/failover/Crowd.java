package io.apogeemq.e2e.failover;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.alibaba.fastjson2.JSON;
import io.apogeemq.remoting.client.ClientConfig;
import io.apogeemq.remoting.client.RemotingClient;
import io.apogeemq.remoting.server.ConnectionListener;
import io.apogeemq.remoting.server.ProcessorTable;
import io.apogeemq.remoting.tls.ClientTls;
import io.apogeemq.remoting.transport.EventLoops;
import io.netty.channel.EventLoop;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * A process with a {@link LightClient} for each team. Two in three consume, and the others send ten messages
 * a second in all. So each has eight connections on average.
 *
 * <pre>
 * arguments      the teams, and the NameServers
 * standard in    each line asks for a report, and its end ends the program
 * standard out   that line, and then a JSON object that counts what has happened since the last report
 * </pre>
 */
final class Crowd {
    /** The clients begin one after the other within this time. */
    static final Duration START = Duration.ofMinutes(1);

    private static final int SENDS_A_SECOND = 10;

    private Crowd() {}

    static RemotingClient newClient(EventLoops loops) {
        return new RemotingClient(
                ClientConfig.DEFAULT.withTls(ClientTls.ofProcess()),
                loops,
                ProcessorTable.NONE,
                ConnectionListener.NONE);
    }

    public static void main(String[] arguments) throws Exception {
        int teams = Integer.parseInt(arguments[0]);
        List<String> nameServers = List.of(arguments[1].split(";"));
        var loops = new EventLoops("crowd", 1, EventLoops.Transport.AUTO);
        EventLoop thread = loops.group().next();
        RemotingClient parent = newClient(loops);
        parent.prepareTls();
        Map<String, Integer> counts = new TreeMap<>(); // confined to that thread
        Duration betweenSends = Duration.ofSeconds(teams).dividedBy(3L * SENDS_A_SECOND);
        for (int team = 0; team < teams; team++) {
            var client =
                    new LightClient(
                            team,
                            parent.child(thread, ProcessorTable.NONE),
                            nameServers,
                            thread,
                            it -> counts.merge(it, 1, Integer::sum));
            Runnable start = team % 3 == 2 ? () -> client.produce(betweenSends) : client::consume;
            thread.schedule(start, START.toMillis() * team / teams, TimeUnit.MILLISECONDS);
        }
        new BufferedReader(new InputStreamReader(System.in, UTF_8))
                .lines()
                .forEach(
                        line ->
                                thread.execute(
                                        () -> {
                                            System.out.println(line + JSON.toJSONString(counts));
                                            counts.clear();
                                        }));
        System.exit(0);
    }
}
