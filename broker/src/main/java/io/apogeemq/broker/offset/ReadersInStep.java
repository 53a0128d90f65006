package io.apogeemq.broker.offset;

import io.apogeemq.broker.offset.LogTruncation.Reader;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * The broadcasting consumers that are known to read this log as it is since its last cut. They commit nothing, so a master
 * that did not know them would send them back to the cut. Slaves therefore copy this list each second.
 *
 * <p>A slave may trust an outdated copy: the next one lacks the consumer, which is then sent back.
 *
 * <p>Threads: safe for any thread.
 */
public final class ReadersInStep {
    private static final int MAX_READERS = 20_000; // further ones are sent back once more

    private volatile Set<Reader> readers = ConcurrentHashMap.newKeySet();
    private volatile int epoch; // of the master that has vouched for them

    boolean contains(Reader reader) {
        return readers.contains(reader);
    }

    void add(Reader reader) {
        if (readers.size() < MAX_READERS) {
            readers.add(reader);
        }
    }

    /** This broker becomes the master. It keeps only the list of its predecessor, and only after a clean election. */
    void lead(int ownEpoch, boolean hasAllOfLastMaster) {
        if (!hasAllOfLastMaster || epoch != ownEpoch - 1) {
            forget();
        }
        epoch = ownEpoch;
    }

    /** Offsets are given to other messages again, or the watch has ended. */
    public void forget() {
        readers.clear();
    }

    void forget(String topic) {
        readers.removeIf(it -> it.topic().equals(topic));
    }

    /** For {@link #replace}: four texts for each reader. */
    public List<String> fields() {
        return readers.stream()
                .flatMap(it -> Stream.of(it.client(), it.group(), it.topic(), it.queueId()))
                .map(String::valueOf)
                .toList();
    }

    /** Takes the list of the master of an epoch. */
    public void replace(int mastersEpoch, List<String> fields) {
        Set<Reader> copy = ConcurrentHashMap.newKeySet();
        for (Iterator<String> it = fields.iterator(); it.hasNext(); ) {
            copy.add(new Reader(it.next(), it.next(), it.next(), Integer.parseInt(it.next())));
        }
        readers = copy;
        epoch = mastersEpoch;
    }
}
