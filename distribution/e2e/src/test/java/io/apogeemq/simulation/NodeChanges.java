package io.apogeemq.simulation;

import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.common.error.MqException;
import io.apogeemq.node.ClusterPlan;
import io.apogeemq.node.Plan;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Predicate;

/**
 * The third promise. Changes settings, topics and users with commands for the cluster, and knows what every broker owes:
 * the last change that succeeded, or a later one that failed.
 */
final class NodeChanges {
    static final String FORGOTTEN = "a confirmed change is not in force";
    private static final String REMOVED = "none";

    /** @param reading what a broker has now, by its address */
    private record Subject(String name, BiFunction<AdminClient, String, String> reading) {}

    /** @param trace what the change leaves in the log */
    private record Change(Subject subject, String set, String trace, Set<String> allowed) {}

    private static final Subject RETENTION = setting("fileReservedTime");
    private static final Subject DELAY = setting("timerMaxDelaySec");
    private static final Subject TOPIC =
            new Subject(
                    "the retention of the topic",
                    (admin, broker) ->
                            admin.cluster()
                                    .contents(broker)
                                    .topic(NodeLedger.TOPIC)
                                    .map(it -> it.attributes().get("retention"))
                                    .orElse(REMOVED));

    private final NodeCluster cluster;
    private final List<Change> owed = new ArrayList<>();
    private final Deque<String> users = new ArrayDeque<>();
    private int number = 700;

    NodeChanges(NodeCluster cluster) {
        this.cluster = cluster;
    }

    private static Subject setting(String key) {
        return new Subject(key, (admin, broker) -> admin.cluster().brokerConfig(broker).get(key));
    }

    private static Subject user(String name) {
        return new Subject(
                "user " + name,
                (admin, broker) -> admin.users().find(broker, name).isPresent() ? name : REMOVED);
    }

    /** Makes one of the changes, whatever state the cluster is in. */
    void changeAnything() {
        switch (cluster.dice.random().nextInt(5)) {
            case 0 -> changeSetting(RETENTION);
            case 1 -> changeSetting(DELAY);
            case 2 -> changeTopic();
            case 3 -> createUser();
            default -> deleteUser();
        }
    }

    Terminal raiseRetention() {
        return changeSetting(RETENTION);
    }

    private Terminal changeSetting(Subject key) {
        String value = Integer.toString(++number);
        String slaves = cluster.dice.anyOf(List.of("", " -a true"));
        String command = "updateBrokerConfig -k %s -v %s%s".formatted(key.name(), value, slaves);
        return run(command, key, value, '"' + value + '"');
    }

    Terminal changeTopic() {
        String value = ++number + "m";
        String command = "updateTopic -t %s -r 1 -w 1 -a +retention=%s";
        return run(command.formatted(NodeLedger.TOPIC, value), TOPIC, value, '"' + value + '"');
    }

    Terminal createUser() {
        String name = "user" + ++number;
        users.add(name);
        return run("createUser -p a-long-secret-" + number + " -u " + name, user(name), name, name);
    }

    /** Its record can't be told from that of the creation, so any accident to the disks may undo it. */
    private void deleteUser() {
        if (!users.isEmpty()) {
            String name = users.remove();
            run("deleteUser -u " + name, user(name), REMOVED, "");
        }
    }

    private Terminal run(String command, Subject subject, String value, String trace) {
        List<String> running = cluster.sets();
        Terminal terminal = cluster.run(command + " -c " + NodeHost.CLUSTER);
        Predicate<Change> isSame = it -> it.subject().name().equals(subject.name());
        if (terminal.hasSucceeded()) {
            owed.removeIf(isSame);
            for (String set :
                    subject.equals(TOPIC)
                            ? running
                            : NodeCluster.namesOf(cluster.newest().goal())) {
                owed.add(new Change(subject, set, trace, new HashSet<>(Set.of(value))));
            }
        } else {
            owed.stream().filter(isSame).forEach(it -> it.allowed().add(value));
        }
        return terminal;
    }

    /** The operator's own later command may replace a change. */
    void noteRemedy(String command) {
        String[] parts = command.split("\\+retention=", -1);
        if (command.startsWith("updateTopic") && parts.length == 2) {
            owed.stream()
                    .filter(it -> it.subject().equals(TOPIC))
                    .forEach(it -> it.allowed().add(parts[1]));
        }
    }

    /** Call when a plan is recorded. A new set owes the settings and users of the first, but not its topics. */
    void inherit(Plan plan) {
        List<String> present = NodeCluster.namesOf(plan.now());
        owed.removeIf(it -> !present.contains(it.set()));
        List<Change> common =
                owed.stream()
                        .filter(
                                it ->
                                        !it.subject().equals(TOPIC)
                                                && it.set().equals(present.get(0)))
                        .toList();
        for (String set : NodeCluster.namesOf(plan.goal())) {
            if (!present.contains(set)) {
                common.forEach(
                        it ->
                                owed.add(
                                        new Change(
                                                it.subject(),
                                                set,
                                                it.trace(),
                                                new HashSet<>(it.allowed()))));
            }
        }
    }

    /** Call after an accident to the disks: a change is not owed when no log in use has it. */
    void excuseDestroyed() {
        owed.removeIf(
                it ->
                        it.trace().isEmpty()
                                || cluster.hosts.stream().noneMatch(host -> has(host, it)));
    }

    /** Call when a second history can arise. Whoever chooses among them chooses their tables too. */
    void excuseAll() {
        owed.clear();
    }

    /** An added set can take it from its model. */
    private boolean has(NodeHost host, Change change) {
        String model = cluster.newest().goal().set(change.set()).map(it -> it.model()).orElse("");
        return has(host, change.set(), change) || (!model.isEmpty() && has(host, model, change));
    }

    private static boolean has(NodeHost host, String set, Change change) {
        Path log = NodeHost.DATA.resolve(set).resolve("commitlog");
        return host.disk().filesBelow(log).stream()
                .map(file -> new String(host.disk().bytesOf(file), StandardCharsets.ISO_8859_1))
                .anyMatch(text -> text.contains(change.trace()));
    }

    /** Asks every broker. Call when the cluster is whole. */
    void requireInForce() {
        cluster.time.sleep(2 * Timeline.SECOND); // a slave takes a change within a second
        AdminClient admin = cluster.admin();
        for (ClusterPlan.ReplicaSet set : cluster.newest().now().sets()) {
            for (Change change : owed) {
                if (change.set().equals(set.brokerName())) {
                    set.nodes().forEach(node -> requireInForce(change, admin, set.address(node)));
                }
            }
        }
    }

    private void requireInForce(Change change, AdminClient admin, String broker) {
        String found = read(change.subject(), admin, broker);
        cluster.time.check(
                change.allowed().contains(found),
                () ->
                        "%s: %s is %s on %s, not %s"
                                .formatted(
                                        FORGOTTEN,
                                        change.subject().name(),
                                        found,
                                        broker,
                                        change.allowed()));
    }

    private String read(Subject subject, AdminClient admin, String broker) {
        try {
            return subject.reading().apply(admin, broker);
        } catch (MqException e) { // a lead may just be returning
            cluster.time.sleep(3 * Timeline.SECOND);
            return subject.reading().apply(admin, broker);
        }
    }
}
