package io.apogeemq.store.file;

import java.nio.file.Path;

/**
 * Every path and file name of a store.
 *
 * <pre>
 * commitlog/{20 digits}                        the log
 * consumequeue/{topic}/{queueId}/{20 digits}   one ConsumeQueue
 * index/{17 digits}                            one IndexFile, named by the time it was made
 * consumequeue_ext/{topic}/                    extensions of entries, written by the peer only; not read
 * batchconsumequeue/{topic}/{queueId}/{20 digits}  one queue of a packed topic
 * batchentries/                                left by earlier releases; deleted at the start
 * lightqueues/{20 digits}, lightqueues/heads   entries of all light queues; the newest of each
 * lightcheckpoint                              how far those are on disk
 * timerwheel, timerlog/{20 digits}             which timer is due when
 * epochFileCheckpoint                          which master's term begins where in the log
 * confirmedOffset                              how much of the log a synchronous master has confirmed
 * logStart                                     where the log of a replicated store begins
 * truncated/                                   copies of records that were removed from the log
 * config/timercheck                            progress of the timers, 4096 bytes
 * checkpoint                                   progress, 4096 bytes
 * queues                                       ends of all queues at the last clean stop; deleted topics
 * abort                                        is there while a store is open; text: process id
 * lock                                         locked while a store is open; text: process id
 * losses                                       confirmed messages that can't be read; our own
 * clockGrace                                   a jump of the clock that retention does not trust yet; our own
 * timeSteps                                    where the store times jump in the log; our own
 * scrubPosition                                the log file that the background verification has reached; our own
 * nameTrial/                                   for a moment, a folder named like a new topic; our own
 * reserve                                      space kept for small files on a full disk; zeros
 * </pre>
 *
 * Source: store spec, "Store directory layout"; {@code queues}, {@code batchentries}, {@code
 * confirmedOffset}, {@code logStart}, {@code truncated}, the files of light queues and {@code reserve} are our own.
 */
public record StoreLayout(Path rootDir, Path commitLogDir) {

    private static final int SEGMENT_NAME_DIGITS = 20;
    private static final String LARGEST_SEGMENT_NAME = "0" + Long.MAX_VALUE;

    public Path consumeQueueDir() {
        return rootDir.resolve("consumequeue");
    }

    public Path consumeQueueDir(String topic) {
        return consumeQueueDir().resolve(topic);
    }

    public Path consumeQueueDir(String topic, int queueId) {
        return consumeQueueDir(topic).resolve(Integer.toString(queueId));
    }

    /** RocketMQ's extensions of the entries of a topic's queues. */
    public Path extensionDir(String topic) {
        return rootDir.resolve("consumequeue_ext").resolve(topic);
    }

    public Path batchConsumeQueueDir() {
        return rootDir.resolve("batchconsumequeue");
    }

    public Path batchConsumeQueueDir(String topic) {
        return batchConsumeQueueDir().resolve(topic);
    }

    public Path batchEntriesDir() {
        return rootDir.resolve("batchentries");
    }

    public Path indexDir() {
        return rootDir.resolve("index");
    }

    public Path lightQueuesDir() {
        return rootDir.resolve("lightqueues");
    }

    public Path lightCheckpointFile() {
        return rootDir.resolve("lightcheckpoint");
    }

    public Path timerWheelFile() {
        return rootDir.resolve("timerwheel");
    }

    public Path timerLogDir() {
        return rootDir.resolve("timerlog");
    }

    public Path confirmedFile() {
        return rootDir.resolve("confirmedOffset");
    }

    public Path logStartFile() {
        return rootDir.resolve("logStart");
    }

    public Path truncatedDir() {
        return rootDir.resolve("truncated");
    }

    public Path timerCheckFile() {
        return rootDir.resolve("config").resolve("timercheck");
    }

    public Path checkpointFile() {
        return rootDir.resolve("checkpoint");
    }

    public Path queuesFile() {
        return rootDir.resolve("queues");
    }

    public Path abortFile() {
        return rootDir.resolve("abort");
    }

    public Path lockFile() {
        return rootDir.resolve("lock");
    }

    public Path lossesFile() {
        return rootDir.resolve("losses");
    }

    public Path clockGraceFile() {
        return rootDir.resolve("clockGrace");
    }

    public Path timeStepsFile() {
        return rootDir.resolve("timeSteps");
    }

    public Path scrubPositionFile() {
        return rootDir.resolve("scrubPosition");
    }

    public Path nameTrialDir() {
        return rootDir.resolve("nameTrial");
    }

    public Path reserveFile() {
        return rootDir.resolve("reserve");
    }

    /** Name of the file that begins at this offset. */
    public static String segmentName(long firstOffset) {
        String digits = Long.toString(firstOffset);
        return "0".repeat(SEGMENT_NAME_DIGITS - digits.length()) + digits;
    }

    /** Whether a name is 20 digits and fits a long. */
    public static boolean isSegmentName(String name) {
        if (name.length() != SEGMENT_NAME_DIGITS || name.compareTo(LARGEST_SEGMENT_NAME) > 0) {
            return false;
        }
        for (int i = 0; i < name.length(); i++) {
            if (name.charAt(i) < '0' || name.charAt(i) > '9') {
                return false;
            }
        }
        return true;
    }

    /** The offset in a segment's name. */
    public static long firstOffset(Path segment) {
        return Long.parseLong(segment.getFileName().toString());
    }
}
