package io.apogeemq.store.crash;

import io.apogeemq.store.file.StoreLayout;
import io.apogeemq.store.queue.ConsumeQueueEntry;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;

/**
 * Does something to files that are derived from the log: any of it may happen, alone or together, and must
 * cost no message.
 *
 * <p>Threads: confined to the thread of the test.
 */
final class DerivedDamage {

    /** What happens to a file. */
    private enum Kind {
        CUT,
        ZEROED,
        RANDOM,
        SWAPPED,
        OLDER,
        DELETED
    }

    private final SimulatedDisk disk;
    private final SimulatedDisk earlier;
    private final StoreLayout layout;
    private final SplittableRandom random;
    private final List<String> done = new ArrayList<>();
    private final Set<Path> hit = new HashSet<>();
    private final Set<Path> swappedFolders = new HashSet<>();

    /**
     * @param earlier what the disk was some time before
     */
    DerivedDamage(
            SimulatedDisk disk,
            SimulatedDisk earlier,
            StoreLayout layout,
            SplittableRandom random) {
        this.disk = disk;
        this.earlier = earlier;
        this.layout = layout;
        this.random = random;
    }

    /** One file or a few; returns what was done. */
    List<String> play() {
        int count = random.nextInt(3) == 0 ? 2 + random.nextInt(4) : 1;
        while (done.size() < count) {
            int target = random.nextInt(20);
            if (target < 12) {
                damageOneOf(disk.filesBelow(layout.consumeQueueDir()));
            } else if (target < 17) {
                damageOneOf(disk.filesBelow(layout.indexDir()));
            } else if (target < 19) {
                damageOneOf(smallFiles());
            } else {
                deleteDirectory();
            }
        }
        return done;
    }

    /** Whether this queue has got the file of another, and the list that has its length was hit too. */
    boolean hidesASwapOf(StoreModel.QueueName queue) {
        return hit.contains(layout.queuesFile())
                && swappedFolders.contains(layout.consumeQueueDir(queue.topic(), queue.queueId()));
    }

    private List<Path> smallFiles() {
        Path queues = layout.queuesFile();
        return List.of(
                        layout.checkpointFile(),
                        queues,
                        queues.resolveSibling(queues.getFileName() + ".bak"))
                .stream()
                .filter(disk::exists)
                .toList();
    }

    private void damageOneOf(List<Path> files) {
        if (files.isEmpty()) {
            done.add("nothing");
            return;
        }
        Path file = files.get(random.nextInt(files.size()));
        Kind kind = Kind.values()[random.nextInt(Kind.values().length)];
        String what = kind + " " + file;
        byte[] content = disk.bytesOf(file);
        switch (kind) {
            case CUT -> {
                int length = random.nextInt(content.length + 1);
                disk.truncate(file, length);
                what += " to " + length;
            }
            case ZEROED, RANDOM -> what += overwrite(file, content, kind == Kind.RANDOM);
            case SWAPPED -> {
                Path other = files.get(random.nextInt(files.size()));
                put(file, disk.bytesOf(other));
                put(other, content);
                what += " with " + other;
                hit.add(other);
                if (!file.getParent().equals(other.getParent())) {
                    swappedFolders.addAll(List.of(file.getParent(), other.getParent()));
                }
            }
            case OLDER -> {
                if (earlier.exists(file)) {
                    put(file, earlier.bytesOf(file));
                } else {
                    disk.remove(file);
                    what += ", which was not there";
                }
            }
            case DELETED -> disk.remove(file);
        }
        hit.add(file);
        done.add(what);
    }

    /** Whole entries of a queue; all of any other file. */
    private String overwrite(Path file, byte[] content, boolean isRandom) {
        int from = 0;
        int to = content.length;
        if (file.startsWith(layout.consumeQueueDir()) && random.nextInt(4) > 0) {
            int entries = content.length / ConsumeQueueEntry.BYTES;
            int first = random.nextInt(entries + 1);
            from = first * ConsumeQueueEntry.BYTES;
            to = (first + random.nextInt(entries - first + 1)) * ConsumeQueueEntry.BYTES;
        }
        byte[] garbage = new byte[to - from];
        if (isRandom) {
            random.nextBytes(garbage);
        }
        disk.damage(file, from, garbage);
        return " from " + from + " to " + to;
    }

    private void put(Path file, byte[] content) {
        disk.truncate(file, content.length);
        disk.damage(file, 0, Arrays.copyOf(content, content.length));
    }

    private void deleteDirectory() {
        List<Path> queues = new ArrayList<>(List.of(layout.indexDir(), layout.consumeQueueDir()));
        for (Path topic : disk.listDirectories(layout.consumeQueueDir())) {
            queues.add(topic);
            queues.addAll(disk.listDirectories(topic));
        }
        Path directory = queues.get(random.nextInt(queues.size()));
        disk.remove(directory);
        done.add("DELETED " + directory);
    }
}
