package io.apogeemq.e2e.life;

import static io.apogeemq.e2e.failover.Excuse.Harm.NOTICED;
import static io.apogeemq.e2e.failover.Excuse.Harm.VANISHED;

import io.apogeemq.e2e.failover.Stutter;
import io.apogeemq.e2e.failover.Traffic;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;

/**
 * Plays rounds of one or two faults, often beside an operator's job. It draws from shuffled decks, so a
 * short life meets nearly every kind. Most rounds begin before the cluster has healed. Confined to the
 * test's thread.
 */
final class Fate {
    /** A group that falls further behind could miss messages by retention, which would be no fault. */
    private static final Duration MOST_LAG = Duration.ofSeconds(45);

    private static final int SHORTEST_MILLIS = 2000;
    private static final int LONGEST_MILLIS = 12_000;

    private final Random random;
    private final Traffic traffic;
    private final Faults faults;
    private final Jobs jobs;
    private final List<Event> faultDeck = new ArrayList<>();
    private final List<Event> jobDeck = new ArrayList<>();
    private final Map<String, Integer> played = new TreeMap<>();

    Fate(Random random, Traffic traffic, Faults faults, Jobs jobs) {
        this.random = random;
        this.traffic = traffic;
        this.faults = faults;
        this.jobs = jobs;
    }

    /** Returns when every fault has ended, and all messages are checked. */
    void play(Duration time) {
        long end = System.nanoTime() + time.toNanos();
        var excuse = traffic.excuse(NOTICED, VANISHED);
        faults.planAbsenceWithin(time);
        while (System.nanoTime() - end < 0 || faults.isNodeAway()) {
            playRound();
            Stutter.pause(Duration.ofMillis(random.nextInt(LONGEST_MILLIS)));
            traffic.awaitLagBelow(MOST_LAG);
        }
        jobs.finish();
        faults.awaitHealed();
        LifeIT.say(toString());
        traffic.checkAndForget("later");
        excuse.end();
    }

    private void playRound() {
        faults.beginRound();
        List<Runnable> ends = new ArrayList<>();
        Runnable finishJob = random.nextInt(3) > 0 ? begin(jobDeck, jobs.all()) : Event.NOTHING;
        ends.add(begin(faultDeck, faults.all()));
        if (random.nextInt(3) == 0) {
            ends.add(begin(faultDeck, faults.all()));
        }
        Stutter.pause(Duration.ofMillis(random.nextInt(SHORTEST_MILLIS, LONGEST_MILLIS)));
        ends.forEach(Runnable::run);
        faults.endRound();
        finishJob.run();
    }

    private Runnable begin(List<Event> deck, List<Event> all) {
        if (firstPossible(deck).isEmpty()) {
            List<Event> fresh = new ArrayList<>(all);
            Collections.shuffle(fresh, random);
            fresh.removeIf(it -> deck.stream().anyMatch(left -> left.name().equals(it.name())));
            deck.addAll(fresh);
        }
        Optional<Event> drawn = firstPossible(deck);
        if (drawn.isEmpty()) {
            return Event.NOTHING;
        }
        deck.remove(drawn.get());
        played.merge(drawn.get().name(), 1, Integer::sum);
        LifeIT.say(drawn.get().name());
        return drawn.get().begin().get();
    }

    private static Optional<Event> firstPossible(List<Event> deck) {
        return deck.stream().filter(it -> it.isPossible().getAsBoolean()).findFirst();
    }

    @Override
    public String toString() {
        return played.values().stream().mapToInt(it -> it).sum() + " faults and jobs: " + played;
    }
}
