package io.apogeemq.sdk;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Map.entry;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Plays the scenarios that standard input asks for, side by side, until that ends.
 *
 * <pre>
 * standard in    ID SCENARIO key=value ...     begins a scenario; see {@link Application} for the keys
 *                ID stop                       for one that goes on until it is told otherwise
 * standard out   @ready
 *                @note ID what happened        any number, while it runs
 *                @pass ID what was seen        one of these two ends each scenario
 *                @fail ID why
 * system property user.home   where the SDK keeps its log
 * </pre>
 */
public final class Witness {
    private final Map<String, Application> running = new ConcurrentHashMap<>();
    private final Map<String, Scenario> scenarios =
            Map.ofEntries(
                    entry("normal", SendScenarios::normal),
                    entry("delayed", SendScenarios::delayedAndRecalled),
                    entry("transactions", SendScenarios::transactions),
                    entry("send", SendScenarios::forOtherClients),
                    entry("receive", ReceiveScenarios::fromOtherClients),
                    entry("filters", ReceiveScenarios::filters),
                    entry("invisible", ReceiveScenarios::invisibleTime),
                    entry("push", ReceiveScenarios::pushWithRetries),
                    entry("fifo", ReceiveScenarios::fifo),
                    entry("steps", ReceiveScenarios::steps),
                    entry("backlog-push", BacklogScenarios::push),
                    entry("backlog-simple", BacklogScenarios::simple),
 entry("in-turn", BacklogScenarios::inTurn),
 entry("fill", BacklogScenarios::fill),
 entry("drain", BacklogScenarios::drain),
                    entry("priorities", ReceiveScenarios::priorities),
                    entry("keys-push", KeyScenarios::push),
                    entry("keys-simple", KeyScenarios::simple),
                    entry("lite-simple", LiteScenarios::simple),
                    entry("lite-push", LiteScenarios::push),
                    entry("refused", SendScenarios::refused),
                    entry("guide", GuideExample::play),
                    entry("broadcast", BroadcastScenario::run),
                    entry("default-clients", DefaultClientsScenario::run),
                    entry("instance", InstanceScenario::run));

    /** One way of using the SDK, which checks for itself what it sees. */
    private interface Scenario {
        /** Returns what was seen, as {@code key=value} words. */
        String run(Application application) throws Exception;
    }

    private Witness() {}

    public static void main(String[] arguments) throws IOException {
        Witness witness = new Witness();
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
        say("@ready");
        for (String line = input.readLine(); line != null; line = input.readLine()) {
            witness.obey(line.split(" ", -1));
        }
        System.exit(0);
    }

    private void obey(String[] words) {
        String id = words[0];
        if (words[1].equals("stop")) {
            running.get(id).stop();
            return;
        }
        Map<String, String> settings = new HashMap<>();
        for (int i = 2; i < words.length; i++) {
            String[] setting = words[i].split("=", 2);
            settings.put(setting[0], setting[1]);
        }
        Application application = new Application(id, settings);
        running.put(id, application);
        new Thread(() -> play(id, scenarios.get(words[1]), application), id).start();
    }

    private static void play(String id, Scenario scenario, Application application) {
        try {
            say("@pass " + id + " " + scenario.run(application));
        } catch (Throwable e) { // the boundary of one scenario: whatever went wrong is its result
            say("@fail " + id + " " + Expect.causes(e));
        }
    }

    static synchronized void say(String line) {
        System.out.println(line);
        System.out.flush();
    }
}
