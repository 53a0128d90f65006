package io.apogeemq.e2e.languages;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.OsProcess;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** A running scenario of a {@link RealClient}, or a {@link Program}. Its output is a diary, whose lines are {@code EVENT KEY MILLIS DETAILS}. */
public record ClientProcess(OsProcess process) implements AutoCloseable {
    /** A line of the diary. For a delivery, the details are the number of earlier attempts. */
    public record Event(String key, long epochMillis, String details) {}

    public ClientProcess awaitStart() {
        try {
            process.awaitStart(line -> line.startsWith("started "), "that it has started");
            return this;
        } catch (AssertionError e) {
            close();
            throw e;
        }
    }

    public List<Event> events(String event) {
        return process.out().stream()
                .filter(line -> line.startsWith(event + ' '))
                .map(line -> (line + ' ').split(" ", 4))
                .map(words -> new Event(words[1], Long.parseLong(words[2]), words[3].strip()))
                .toList();
    }

    /** In the order of the diary, with repeats. */
    public List<String> keys(String event) {
        return events(event).stream().map(Event::key).toList();
    }

    /** Waits until each of the keys has had this event. */
    public void await(String event, Collection<String> keys) {
        Deadline.await(
                () -> missing(event, keys).isEmpty(),
                () -> "no '" + event + "' of " + missing(event, keys) + " from " + process);
    }

    Set<String> missing(String event, Collection<String> keys) {
        Set<String> missing = new TreeSet<>(keys);
        keys(event).forEach(missing::remove);
        return missing;
    }

    /** Waits until the scenario has succeeded by itself. */
    public ClientProcess awaitEnd() {
        assertEquals(0, process.awaitExit(Deadline.LONG), process::toString);
        return this;
    }

    /** Lets the client shut down, as an application does. */
    public ClientProcess finish() {
        process.closeInput();
        return awaitEnd();
    }

    /** Kills it. */
    @Override
    public void close() {
        process.close();
    }
}
