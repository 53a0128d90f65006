package io.apogeemq.e2e.sdk;

import io.apogeemq.client.consumer.ConsumeResult;
import io.apogeemq.client.consumer.FilterExpression;
import io.apogeemq.client.consumer.MessageListener;
import io.apogeemq.client.consumer.PushConsumer;
import io.apogeemq.e2e.Nightly;
import io.apogeemq.e2e.Peer;
import io.apogeemq.e2e.PeerProcess;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;

/** One instance of an application, with a member in a group for each client and way to consume. */
final class Instance implements AutoCloseable {

    static final String TOPIC = "orders";
    static final String SCENARIO = "instance";
    static final List<String> GROUPS =
            Stream.of(
                            "v5-push",
                            "v5-pop",
                            "v5-lite",
                            "v4-push",
                            "v4-lite",
                            "sdk",
                            "our-push",
                            "our-pop",
                            "our-orderly")
                    .filter(it -> Nightly.IS_ON || !it.matches("v4-.*|sdk"))
                    .toList();

    /** What a release of the application subscribes to. */
    record Release(Set<String> tags, boolean isSql) {

        String filter() {
            List<String> sorted = tags.stream().sorted().toList();
            return isSql
                    ? "TAGS IN ('" + String.join("', '", sorted) + "')"
                    : String.join(" || ", sorted);
        }
    }

    final Release release;

    private final List<PeerProcess> apaches = new ArrayList<>();
    private final List<PushConsumer> ours = new ArrayList<>();
    private final Collection<String> receivedByOurs = new ConcurrentLinkedQueue<>();
    private final Map<SdkProcess, SdkProcess.Play> sdks = new HashMap<>();

    Instance(Release release, Path folder, String nameServers, int gatewayPort) {
        this.release = release;
        startApaches(Peer.ROCKETMQ_5, "v5", folder, nameServers);
        if (Nightly.IS_ON) {
            startApaches(Peer.ROCKETMQ_4, "v4", folder, nameServers);
            startSdk(folder, gatewayPort);
        }
        groups("our").forEach(group -> ours.add(startOurs(group, nameServers)));
    }

    private static Stream<String> groups(String client) {
        return GROUPS.stream().filter(it -> it.startsWith(client));
    }

    private void startSdk(Path folder, int gatewayPort) {
        var sdk = new SdkProcess(SdkProcess.NEWEST, folder);
        SdkProcess.Play receiving =
                sdk.begin(
                        SCENARIO,
                        "endpoints=127.0.0.1:" + gatewayPort,
                        "topic=" + TOPIC,
                        "group=sdk",
                        "filter=" + release.filter().replace(' ', '+'));
        sdks.put(sdk, receiving);
    }

    private void startApaches(Peer peer, String client, Path folder, String nameServers) {
        PeerProcess witness = witness(peer, folder.resolve(client), nameServers);
        apaches.add(witness);
        groups(client).forEach(group -> witness.say(group + " " + TOPIC + " " + release.filter()));
    }

    static PeerProcess witness(Peer peer, Path folder, String nameServers) {
        PeerProcess witness =
                PeerProcess.start(
                        peer,
                        folder,
                        nameServers,
                        List.of("-Drocketmq.client.rebalance.waitInterval=1000"));
        witness.begin(SCENARIO);
        return witness;
    }

    private PushConsumer startOurs(String group, String nameServers) {
        MessageListener listener =
                message -> {
                    receivedByOurs.add(
                            group + " " + new String(message.body(), StandardCharsets.UTF_8));
                    return ConsumeResult.SUCCESS;
                };
        String filter = release.filter();
        var builder =
                PushConsumer.builder()
                        .nameServers(nameServers)
                        .group(group)
                        .subscribe(
                                TOPIC,
                                release.isSql
                                        ? FilterExpression.sql(filter)
                                        : FilterExpression.tags(filter));
        return switch (group) {
            case "our-orderly" -> builder.orderly(listener).build();
            case "our-pop" -> builder.pop(Duration.ofSeconds(5)).listener(listener).build();
            default -> builder.listener(listener).build();
        };
    }

    /** {@code GROUP BODY} for each message that a listener has got. */
    List<String> received() {
        List<String> all = new ArrayList<>(receivedByOurs);
        apaches.forEach(it -> all.addAll(it.notes(SCENARIO)));
        sdks.values().forEach(it -> all.addAll(it.notes()));
        return all;
    }

    /** Lets the members leave their groups. */
    void stop() {
        sdks.values().forEach(SdkProcess.Play::stop);
        apaches.forEach(PeerProcess::finish);
        sdks.values().forEach(SdkProcess.Play::end);
        close();
    }

    /** Kills the processes. Our consumers run in the test's own, so they leave in good order. */
    @Override
    public void close() {
        sdks.keySet().forEach(SdkProcess::close);
        apaches.forEach(PeerProcess::close);
        ours.forEach(PushConsumer::close);
    }
}
