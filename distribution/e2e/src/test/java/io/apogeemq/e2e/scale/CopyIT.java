package io.apogeemq.e2e.scale;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.client.admin.CopyJobs;
import io.apogeemq.client.admin.TopicReader;
import io.apogeemq.common.GateOnly;
import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.e2e.Install;
import io.apogeemq.e2e.ServerProcess;
import io.apogeemq.remoting.protocol.copyjob.CopyOrder;
import io.apogeemq.remoting.protocol.copyjob.CopyStatus;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Copy jobs between broker processes: through kill -9, and under live traffic. */
@GateOnly
class CopyIT {
    private static final int MESSAGES = 20_000;
    private static final int KILLS = Integer.getInteger("copy.kills", 2);
    private static final int RATE = Math.max(1, 400 / KILLS); // the job outlasts the kills
    private static final Path FOLDER = Install.folderFor(CopyIT.class);

    private static ServerProcess namesrv;
    private static ServerProcess source;
    private static ServerProcess target;
    private static CopyLoad load;

    @BeforeAll
    static void start() {
        namesrv = ServerProcess.namesrv(Install.shared(), FOLDER.resolve("namesrv"));
        source = broker("source");
        target = broker("target");
        load = new CopyLoad(namesrv.address(), MESSAGES);
    }

    private static ServerProcess broker(String name) {
        return ServerProcess.broker(
                Install.shared(),
                FOLDER.resolve(name),
                namesrv.address(),
                // The machine's disk may be 85 % full.
                Map.of("brokerName", name, "cleanFileForciblyEnable", "false"));
    }

    @AfterAll
    static void stop() {
        if (load != null) {
            load.close();
        }
        Stream.of(source, target, namesrv).filter(Objects::nonNull).forEach(ServerProcess::close);
    }

    @Test
    void copiesEachMessageOnceWhileTargetAndSourceAreKilledThenDivertsUnderTraffic() {
        CopyJobs jobs = load.admin().copyJobs();
        load.createTopic("target", "moved");
        jobs.start(target.address(), CopyLoad.order("moved", RATE));
        for (int kill = 0; kill < KILLS; kill++) {
            long before = soon().until(() -> load.size("moved"), Objects::nonNull);
            soon().until(() -> load.size("moved") > before || before == MESSAGES);
            ServerProcess victim = kill % 2 == 0 ? target : source;
            victim.kill();
            victim.start();
        }
        soon().until(
                        () ->
                                jobs.start(
                                        target.address(),
                                        CopyLoad.order("moved", CopyOrder.UNLIMITED)),
                        Objects::nonNull);
        jobs.finish(target.address(), "moved");
        CopyStatus ended =
                soon().until(
                                () -> jobs.status(target.address(), "moved").orElseThrow(),
                                it -> it.state().hasEnded());
        soon().until(() -> load.size("moved") >= MESSAGES && load.size(CopyLoad.TOPIC) == MESSAGES);

        assertEquals(MESSAGES, ended.copied());
        assertEquals(numbers(CopyLoad.TOPIC), numbers("moved"));
        assertTrue(load.copyRate("source", "local") > 0);

        CopyLoad.Account account = load.divertUnderTraffic();

        assertEquals(0, account.missing(), account::toString);
        assertEquals(0, account.copiedTwice(), account::toString);
        assertTrue(account.diverted() >= MESSAGES, account::toString);
        assertEquals(List.of(), source.logged("ERROR"));
        assertEquals(List.of(), target.logged("ERROR"));
    }

    /** For each queue, in order. */
    private static List<List<Integer>> numbers(String topic) {
        List<List<Integer>> queues = new ArrayList<>();
        TopicReader reader = load.admin().reader(topic);
        for (MessageQueue queue : reader.queues()) {
            List<Integer> numbers = new ArrayList<>();
            reader.read(
                    queue,
                    0,
                    reader.maxOffset(queue),
                    message -> numbers.add(CopyLoad.number(message)));
            queues.add(numbers);
        }
        return queues;
    }

    private static ConditionFactory soon() {
        return await().atMost(Duration.ofSeconds(90)).ignoreExceptions();
    }
}
