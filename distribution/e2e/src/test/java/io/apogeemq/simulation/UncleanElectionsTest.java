package io.apogeemq.simulation;

import static io.apogeemq.simulation.ScriptedCluster.FOR_GOOD;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Two brokers have different messages at the same offsets. A consumer skips none of the log that wins. */
class UncleanElectionsTest {
    private ScriptedCluster cluster;
    private BrokerHost first;
    private BrokerHost second;

    @Test
    void aReplacedMasterTakesNoOffsetOfItsSuccessor() {
        play(
                () -> {
                    letTheFirstGoOnAlone();
                    consumeAtTheSecond();

                    cluster.consume(first);

                    electTheFirstAgain();
                    cluster.assertConsumed(first, 15);
                });
    }

    @Test
    void aReplacedMasterMovesNoConsumerPastMessagesOfItsSuccessor() {
        play(
                () -> {
                    letTheFirstGoOnAlone();
                    consumeAtTheSecond();

                    cluster.consume(first);
                    cluster.send(second, 10);
                    cluster.consume(second);

                    cluster.assertConsumed(second, 16);
                });
    }

    @Test
    void aReplacedMasterTakesNoCommitForItsUnconfirmedTail() {
        play(
                () -> {
                    leaveAnUnconfirmedMessageAtTheFirst();
                    consumeAtTheSecond();

                    cluster.consume(first);

                    assertEquals(5, cluster.committedOffset(first));
                    electTheFirstAgain();
                    cluster.assertConsumed(first, 6);
                });
    }

    @Test
    void aFormerMasterTakesNoCommitForItsTailAsASlave() {
        play(
                () -> {
                    leaveAnUnconfirmedMessageAtTheFirst();
                    consumeAtTheSecond();
                    cluster.separate(first, ControllerGroup.HOSTS, 0);
                    cluster.await("the first is a slave", first::isSlave);

                    cluster.consume(first);

                    electTheFirstAgain();
                    cluster.assertConsumed(first, 6);
                });
    }

    @Test
    void aFormerMasterSendsBackAConsumerThatIsWithinItsLog() {
        play(
                () -> {
                    letTheFirstGoOnAlone();
                    consumeAtTheSecond();

                    electTheFirstAgain();

                    cluster.assertConsumed(first, 15);
                });
    }

    @Test
    void aWinnerThatCrashesAtOnceStillSendsConsumersBack() {
        play(
                () -> {
                    letTheFirstGoOnAlone();
                    consumeAtTheSecond();
                    second.kill(FOR_GOOD);
                    cluster.separate(first, ControllerGroup.HOSTS, 0);
                    cluster.await("its new epoch begins", () -> first.startOf(3).isPresent());

                    first.restartWith(
                            0, disk -> disk.remove(Path.of("/store/config/truncatedQueues.json")));
                    cluster.pass(3);
                    cluster.consume(first);

                    cluster.assertConsumed(first, 15);
                });
    }

    @Test
    void anEmptiedStoreIsNotElected() {
        play(
                () -> {
                    second.kill(5 * Timeline.SECOND);
                    first.restartWith(Timeline.SECOND, disk -> disk.remove(Path.of("/store")));

                    cluster.awaitMessages(second, 5);
                    cluster.awaitMessages(first, 5);
                });
    }

    @ParameterizedTest
    @CsvSource({"ELECTED, true", "ELECTED_UNCLEANLY, false"})
    void consumersNeedNoControllerWhileNobodyCanBeElectedUncleanly(
            Layout.Kind kind, boolean isAlone) {
        play(
                kind,
                () -> {
                    if (isAlone) {
                        second.kill(FOR_GOOD);
                    }
                    cluster.send(first, 10);
                    cluster.separate(second, ControllerGroup.HOSTS, FOR_GOOD);
                    cluster.pass(1);
                    cluster.separate(first, ControllerGroup.HOSTS, FOR_GOOD);
                    cluster.pass(3);

                    cluster.consume(first);

                    cluster.assertConsumed(first, 15);
                });
    }

    private void play(Runnable script) {
        play(Layout.Kind.ELECTED_UNCLEANLY, script);
    }

    /** Begins with five messages that both have, and that are consumed. */
    private void play(Layout.Kind kind, Runnable script) {
        ScriptedCluster.play(
                kind,
                2,
                started -> {
                    cluster = started;
                    first = cluster.brokers.get(0);
                    second = cluster.brokers.get(1);
                    cluster.send(first, 5);
                    cluster.consume(first);
                    cluster.pass(2);
                    script.run();
                });
    }

    private void letTheFirstGoOnAlone() {
        cluster.separate(first, List.of(second.ip()), FOR_GOOD);
        cluster.await("the first is alone", () -> cluster.group().inSync().size() == 1);
        cluster.send(first, 10);
        cluster.separate(first, ControllerGroup.HOSTS, FOR_GOOD);
    }

    private void leaveAnUnconfirmedMessageAtTheFirst() {
        cluster.separate(first, List.of(second.ip()), FOR_GOOD);
        cluster.separate(first, ControllerGroup.HOSTS, FOR_GOOD);
        assertEquals(Optional.empty(), cluster.trySend(first));
    }

    private void consumeAtTheSecond() {
        cluster.send(second, 1);
        cluster.consume(second);
        cluster.assertConsumed(second, 6);
    }

    private void electTheFirstAgain() {
        cluster.pass(2); // it records its commits
        second.kill(FOR_GOOD);
        cluster.separate(first, ControllerGroup.HOSTS, 0);
        cluster.await("the first is elected", () -> cluster.isElected(first));
        cluster.pass(2);
        cluster.consume(first);
    }
}
