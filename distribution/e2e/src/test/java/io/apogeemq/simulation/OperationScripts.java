package io.apogeemq.simulation;

import static io.apogeemq.simulation.Trial.STUCK;
import static io.apogeemq.simulation.TrialCluster.SOURCE;
import static io.apogeemq.simulation.TrialCluster.TARGET;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.group.GroupKind;
import io.apogeemq.common.group.GroupName;
import io.apogeemq.common.topic.TopicKind;
import io.apogeemq.simulation.GroupMember.Verdict;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Plays an operation in a {@link Trial}, and checks that it has had its effect. */
final class OperationScripts {
    private static final String ROUTE_WAIT = " --routeWait 2";

    private final Trial trial;
    private final TrialCluster cluster;
    private final Pairing pairing;
    private final GroupMember member;
    private final String topic;
    private final String group;

    OperationScripts(Trial trial) {
        this.trial = trial;
        this.cluster = trial.cluster;
        this.pairing = trial.pairing;
        this.member = trial.member;
        this.topic = pairing.topic();
        this.group = pairing.group();
    }

    void play(Operation operation) {
        Runnable script =
                switch (operation) {
                    case RETRY -> this::retry;
                    case DEAD_LETTER -> this::deadLetter;
                    case REDRIVE -> this::redrive;
                    case RESET -> this::reset;
                    case SKIP -> this::skip;
                    case EXPAND -> this::expand;
                    case MOVE -> this::move;
                    case DRAIN -> this::drain;
                    case DIVERT -> this::divert;
                    case RETENTION -> this::shortenRetention;
                    case ARCHIVE -> this::archive;
                    case BACKUP -> () -> replaceMaster(cluster::restoreBackup);
                    case FAILOVER -> () -> replaceMaster(cluster::failOver);
                    case DELETION -> this::delete;
                };
        script.run();
    }

    /** An urgent message fails too, whose retry must keep its rank. */
    private void retry() {
        Set<Numbered> failing = new HashSet<>(Set.of(STUCK, new Numbered(1, 7)));
        member.listen(it -> failing.remove(it) ? Verdict.FAILED : Verdict.DONE);
        trial.send();
        trial.consumeUntil(() -> failing + " do not come", failing::isEmpty);
        cluster.pass(4);
    }

    private void deadLetter() {
        member.listen(it -> it.equals(STUCK) ? Verdict.FAILED : Verdict.DONE);
        trial.excuse(List.of(STUCK));
        trial.consumeUntil(
                () -> "there is no dead letter",
                () -> !trial.masters(GroupName.deadLetterTopic(group)).isEmpty());
        member.listen(any -> Verdict.DONE);
        trial.consumeAll();
        String letters = cluster.succeed("dlqList -g " + group);
        assertEquals(
                1, letters.lines().filter(it -> it.contains(STUCK.toString())).count(), letters);
    }

    /** The letter comes once, and outside the order. */
    private void redrive() {
        deadLetter();
        String command = "dlqRedrive --all -g " + group;
        if (!trial.attempt(command)) {
            cluster.succeed(command + " --toOrigin");
            trial.bystander.processed.remove(STUCK);
        }
        trial.consumeUntil(
                () -> "the redriven letter does not come", () -> member.processed.remove(STUCK));
    }

    private void reset() {
        String queue = pairing.consumption().isLight() ? " -q 0 -b " + cluster.master() : "";
        if (trial.attempt(
                "resetOffsetByTime -s 0 -g " + group + " -t " + pairing.source() + queue)) {
            member.processed.clear();
        }
    }

    private void skip() {
        String channel =
                pairing.consumption().kind == GroupKind.LITE
                        ? " --liteTopic " + STUCK.keyName()
                        : "";
        if (trial.attempt(
                "skipMessage -i 0 -o 1 -g %s -t %s -b %s".formatted(group, pairing.source(), SOURCE)
                        + channel)) {
            trial.excuse(List.of(STUCK));
        }
    }

    /** The group stays behind until a command that did not wait for it would have ended. */
    private void expand() {
        cluster.together(cluster::addTarget);
        trial.attempt(
                "topicExpand --keepOrder -t " + topic + " -b " + TARGET + ROUTE_WAIT,
                running -> {
                    cluster.await(
                            "there are no new queues",
                            () -> trial.writableQueues() > Pairing.QUEUES);
                    trial.send();
                    trial.bystander.work();
                    cluster.pass(5);
                    // A first request may only make a broker look for the group's channels.
                    member.listen(any -> Verdict.STUCK);
                    member.round();
                    member.listen(any -> Verdict.DONE);
                    trial.consumeAll();
                });
    }

    private void move() {
        cluster.together(cluster::addTarget);
        if (trial.attempt("topicMove --finish -t " + topic + " --to " + TARGET + ROUTE_WAIT)) {
            assertEquals(
                    List.of(TARGET),
                    trial.masters(topic).stream().map(GroupMember.Master::name).toList());
        }
    }

    /** The group stays behind for as long as the command lets it. The broker stops as soon as that is called safe. */
    private void drain() {
        cluster.addTarget();
        String command = "brokerDrain -b " + SOURCE + " --to " + TARGET + ROUTE_WAIT;
        boolean isDrained =
                trial.attempt(
                        command,
                        running -> {
                            cluster.pass(12);
                            if (!running.hasSucceeded()) {
                                trial.consumeAll();
                            }
                        });
        if (isDrained) {
            cluster.killMaster();
        }
        if (isDrained
                && pairing.is(TopicKind.INTERNAL)) { // all dead letters are copied, and come again
            member.processed.clear();
            trial.bystander.processed.clear();
            trial.consumeAll();
        }
    }

    private void divert() {
        String helper = "h-" + pairing;
        if (trial.attempt(
                "topicDivert -q 2 -g %s -t %s --toTopic %s --toGroup %s"
                        .formatted(group, topic, helper, helper))) {
            GroupMember second = trial.puller(helper, helper);
            second.beginAtFirst(false);
            second.work();
            assertTrue(second.processed.contains(STUCK), "the backlog is not diverted");
            member.processed.addAll(second.processed);
        }
    }

    private void shortenRetention() {
        String command = settingRetention("5s");
        cluster.pass(6);
        if (!trial.isToBeRefused()) {
            trial.requireRefused(command, List.of("of group '" + group + "'"));
        }
        trial.consumeAll();
        if (trial.attempt(command)) {
            cluster.await(
                    "old messages stay",
                    () ->
                            cluster.admin().topics().stats(topic).offsetTable().values().stream()
                                    .allMatch(it -> it.minOffset() == it.maxOffset()));
        }
    }

    /** Retries are not archived, so the stuck message is finished first. */
    private void archive() {
        trial.consumeAll();
        trial.send();
        if (!trial.attempt(settingRetention("500d"))) {
            trial.consumeAll();
        }
        cluster.together(cluster::expireLog);
    }

    private String settingRetention(String time) {
        return "updateTopic -t %s -b %s -r %d -w %d -a +retention=%s"
                .formatted(topic, cluster.master(), Pairing.QUEUES, Pairing.QUEUES, time);
    }

    private void replaceMaster(Runnable how) {
        cluster.pass(1); // progress is recorded in the background
        cluster.together(how);
        trial.repeatLastSends();
    }

    /** A new topic of the same name inherits nothing, and neither does a new group. */
    private void delete() {
        cluster.pass(4); // the stuck message becomes a retry
        member.beginAtFirst(true);
        trial.bystander.beginAtFirst(true);
        if (trial.attempt(
                "deleteTopic --dropUnconsumed -c " + BrokerHost.CLUSTER + " -t " + topic)) {
            trial.createTopic();
            trial.send();
        }
        trial.consumeAll();
        cluster.succeed(
                "deleteSubGroup --dropUnconsumed -c " + BrokerHost.CLUSTER + " -g " + group);
        trial.createGroup();
        member.processed.clear();
    }
}
