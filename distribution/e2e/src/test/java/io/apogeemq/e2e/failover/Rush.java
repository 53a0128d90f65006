package io.apogeemq.e2e.failover;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.alibaba.fastjson2.JSON;
import io.apogeemq.common.access.Credentials;
import io.apogeemq.remoting.client.Caller;
import io.apogeemq.remoting.client.RemotingClient;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.heartbeat.SubscriptionData;
import io.apogeemq.remoting.protocol.pop.AckMessageRequestHeader;
import io.apogeemq.remoting.protocol.pop.PopMessageRequestHeader;
import io.apogeemq.remoting.protocol.pop.PoppedMessage;
import io.apogeemq.remoting.protocol.pull.PullMessageRequestHeader;
import io.apogeemq.remoting.protocol.pull.PullMessageResponseHeader;
import io.apogeemq.remoting.protocol.pull.PullSysFlag;
import io.apogeemq.remoting.protocol.route.BrokerData;
import io.apogeemq.remoting.protocol.route.GetRouteInfoRequestHeader;
import io.apogeemq.remoting.protocol.route.TopicRouteData;
import io.apogeemq.remoting.transport.EventLoops;
import io.apogeemq.remoting.transport.RemotingException;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.EventLoop;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.HdrHistogram.Histogram;

/**
 * A process that keeps the queues of a company busy. It sends messages of 1 KiB, twenty at a time, to each queue in turn.
 *
 * <pre>
 * arguments      the teams, the NameServers, and the messages a second
 * standard in    a mark and an order: "topics N" sends to so many, "consume" starts the groups, "report" does nothing
 * standard out   the mark, and then a JSON object that counts what has happened since the last order
 * </pre>
 *
 * Confined to its io thread.
 */
final class Rush {

    private static final int AT_ONCE = 20;
    private static final int MOST_UNDER_WAY = 3000;
    private static final byte[] BODY = new byte[1024];
    private static final Duration TIMEOUT = Duration.ofSeconds(3);
    private static final Duration LONG_POLL = Duration.ofSeconds(15);

    /** Of ten topics, a group pulls each of two, and one pops a third. More would fill two cores. */
    private static final int TOPICS_PER_POPPER = 10;

    private final CompanySize size;
    private final Caller caller;
    private final EventLoop thread;
    private final Map<String, Long> counts = new TreeMap<>();
    private final Histogram micros = new Histogram(2);
    private final NavigableMap<String, String> masters = new TreeMap<>();
    private List<String> sets = List.of();
    private int topics;
    private long turn;
    private int underWay;

    private Rush(CompanySize size, Caller caller, EventLoop thread) {
        this.size = size;
        this.caller = caller;
        this.thread = thread;
    }

    public static void main(String[] arguments) {
        new Random(1).nextBytes(BODY);
        var loops = new EventLoops("rush", 1, EventLoops.Transport.AUTO);
        EventLoop thread = loops.group().next();
        RemotingClient client = Crowd.newClient(loops);
        client.prepareTls();
        Credentials administrator = CompanyFiller.administrator();
        var rush =
                new Rush(
                        new CompanySize(Integer.parseInt(arguments[0])),
                        client.signingWith(() -> administrator),
                        thread);
        String nameServer = arguments[1].split(";", 2)[0];
        thread.scheduleAtFixedRate(() -> rush.lookUp(nameServer), 0, 1, TimeUnit.SECONDS);
        thread.scheduleAtFixedRate(
                rush::sendSome,
                0,
                AT_ONCE * 1_000_000L / Integer.parseInt(arguments[2]),
                TimeUnit.MICROSECONDS);
        new BufferedReader(new InputStreamReader(System.in, UTF_8))
                .lines()
                .forEach(line -> thread.execute(() -> rush.obey(line.split(" ", -1))));
        System.exit(0);
    }

    private void obey(String[] words) {
        if (words[1].equals("topics")) {
            topics = Integer.parseInt(words[2]);
        } else if (words[1].equals("consume")) {
            startGroups();
        }
        counts.put("p99 µs", micros.getValueAtPercentile(99));
        System.out.println(words[0] + " " + JSON.toJSONString(counts));
        counts.clear();
        micros.reset();
    }

    private void lookUp(String nameServer) {
        var header = new GetRouteInfoRequestHeader(CompanySize.topic(0), false, "", false, false);
        call(
                "route",
                nameServer,
                RemotingCommand.request(RequestCode.GET_ROUTEINFO_BY_TOPIC, header),
                TIMEOUT,
                answer -> {
                    for (BrokerData set :
                            TopicRouteData.fromJson(ByteBufUtil.getBytes(answer.body()))
                                    .brokerDatas()) {
                        masters.put(set.brokerName(), set.brokerAddrs().values().iterator().next());
                    }
                    sets = List.copyOf(masters.keySet());
                },
                () -> {});
    }

    private void sendSome() {
        if (topics == 0 || sets.isEmpty() || underWay > MOST_UNDER_WAY) {
            return;
        }
        long start = System.nanoTime();
        int[] open = {AT_ONCE};
        Runnable ended =
                () -> {
                    underWay--;
                    if (--open[0] == 0) {
                        micros.recordValue((System.nanoTime() - start) / 1000);
                    }
                };
        // One connection takes them all, as from a producer's batch of work.
        long queue = turn / sets.size() * AT_ONCE;
        String master = masters.get(sets.get((int) (turn++ % sets.size())));
        for (int i = 0; i < AT_ONCE; i++, queue++) {
            underWay++;
            var request =
                    LightClient.send(
                            (int) (queue % topics),
                            (int) (queue / topics % CompanySize.QUEUES),
                            "",
                            BODY);
            call("sent", master, request, TIMEOUT, answer -> ended.run(), ended);
        }
    }

    private void startGroups() {
        for (int topic = 0; topic < size.topics(); topic++) {
            for (String set : sets) {
                if (topic % TOPICS_PER_POPPER == 1) {
                    pop(set, topic);
                } else if (topic % (TOPICS_PER_POPPER / 2) == 0) {
                    for (int queueId = 0; queueId < CompanySize.QUEUES; queueId++) {
                        pull(set, topic, queueId, 0);
                    }
                }
            }
        }
    }

    private void pull(String set, int topic, int queueId, long offset) {
        var header =
                new PullMessageRequestHeader(
                        CompanySize.group(topic),
                        CompanySize.topic(topic),
                        queueId,
                        offset,
                        32,
                        PullSysFlag.SUSPEND | PullSysFlag.COMMIT_OFFSET | PullSysFlag.SUBSCRIPTION,
                        offset,
                        LONG_POLL.toMillis(),
                        "*",
                        0,
                        SubscriptionData.TAG,
                        256 << 10,
                        -1,
                        "");
        call(
                "pulls",
                masters.get(set),
                RemotingCommand.request(RequestCode.PULL_MESSAGE, header),
                LONG_POLL.multipliedBy(2),
                answer -> {
                    long next = PullMessageResponseHeader.read(answer.fields()).nextBeginOffset();
                    count("pulled", next - offset);
                    pull(set, topic, queueId, next);
                },
                () -> later(() -> pull(set, topic, queueId, offset)));
    }

    private void pop(String set, int topic) {
        String group = CompanySize.group(topic);
        var header =
                new PopMessageRequestHeader(
                        group,
                        CompanySize.topic(topic),
                        PopMessageRequestHeader.ANY_QUEUE,
                        PopMessageRequestHeader.MAX_MESSAGES,
                        Duration.ofMinutes(1).toMillis(),
                        LONG_POLL.toMillis(),
                        System.currentTimeMillis(),
                        PopMessageRequestHeader.FROM_FIRST,
                        "",
                        "*",
                        false,
                        "",
                        false);
        String master = masters.get(set);
        call(
                "pops",
                master,
                RemotingCommand.request(RequestCode.POP_MESSAGE, header),
                LONG_POLL.multipliedBy(2),
                answer -> {
                    List<PoppedMessage> popped =
                            answer.code() == ResponseCode.SUCCESS
                                    ? PoppedMessage.allOf(answer, set)
                                    : List.of();
                    for (PoppedMessage it : popped) {
                        var ack =
                                AckMessageRequestHeader.of(
                                        group, header.topic(), it.receipt(), false);
                        call(
                                "acknowledged",
                                master,
                                RemotingCommand.request(RequestCode.ACK_MESSAGE, ack),
                                TIMEOUT,
                                any -> {},
                                () -> {});
                    }
                    pop(set, topic);
                },
                () -> later(() -> pop(set, topic)));
    }

    private void later(Runnable work) {
        thread.schedule(work, TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    }

    private void call(
            String kind,
            String address,
            RemotingCommand request,
            Duration timeout,
            Consumer<RemotingCommand> served,
            Runnable failed) {
        caller.call(address, request, timeout)
                .whenComplete(
                        (answer, failure) ->
                                thread.execute(
                                        () -> {
                                            if (failure != null) {
                                                count(
                                                        kind
                                                                + ": "
                                                                + RemotingException.causeOf(failure)
                                                                        .getClass()
                                                                        .getSimpleName(),
                                                        1);
                                                failed.run();
                                                return;
                                            }
                                            try {
                                                if (LightClient.SERVED.contains(answer.code())
                                                        || answer.code()
                                                                == ResponseCode.POLLING_TIMEOUT) {
                                                    count(kind, 1);
                                                    served.accept(answer);
                                                } else {
                                                    count(
                                                            kind
                                                                    + ": refused with "
                                                                    + answer.code(),
                                                            1);
                                                    failed.run();
                                                }
                                            } finally {
                                                answer.release();
                                            }
                                        }));
    }

    private void count(String what, long more) {
        counts.merge(what, more, Long::sum);
    }
}
