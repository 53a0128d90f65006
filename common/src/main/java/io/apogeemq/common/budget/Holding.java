package io.apogeemq.common.budget;

import java.util.Locale;

/** The kinds of things that a peer can make a server keep, each with the limit for the whole server. */
public enum Holding {
    CONNECTIONS("connections", Memory.HEAP, 1 / 2.0),

    /** Its limit is fixed, as are the queues of the threads. */
    QUEUED_WORK("requests that wait for a thread", Memory.HEAP, 1 / 8.0, 8 << 20),
    WAITING_PULLS("waiting pulls and pops", Memory.HEAP, 1 / 4.0),
    CLIENTS("producers, consumers and their subscriptions", Memory.HEAP, 1 / 4.0),
    GRPC_CALLS("gRPC calls", Memory.HEAP, 1 / 3.0),
    HTTP("HTTP requests and their answers", Memory.HEAP, 1 / 4.0),
    SESSIONS("console sessions and their lists", Memory.LASTING, 1 / 4.0),
    LOCKS("queue locks", Memory.LASTING, 1 / 8.0),
    LEASES("popped messages that are not acknowledged", Memory.LASTING, 1 / 4.0),
    TRANSACTIONS("open transactions", Memory.LASTING, 1 / 16.0, 16 << 20),
    TOPICS("topics", Memory.LASTING, 3 / 16.0),
    GROUPS("groups and their offsets", Memory.LASTING, 1 / 4.0),
    /** Apart from the others, so that a user at the limit can still acknowledge, commit and leave. */
    REQUESTS("unanswered requests", Memory.BRIEF, 1 / 8.0),
    PARSING("large requests that are being parsed", Memory.BRIEF, 1 / 4.0),
    FRAMES("requests that are arriving or queued", Memory.DIRECT, 1 / 2.0),
    STALLED_READS("connections that wait for memory", Memory.DIRECT, 1 / 16.0),
    WAITING_SENDS("sends that wait for the disk or a quota", Memory.DIRECT, 3 / 16.0, 48 << 20),
    ANSWERS("answers that are not read", Memory.DIRECT, 3 / 16.0);

    /** Where it is kept, and for how long. */
    public enum Memory {
        /** On the heap, until its connection closes. */
        HEAP,
        /** On the heap, beyond its connection. A new connection must not start afresh, so only users have a limit. */
        LASTING,
        /** On the heap, for a moment. It has a part of its own, so that a burst refuses nothing else. */
        BRIEF,
        /** Outside the heap. */
        DIRECT
    }

    /** What more of a kind means, which decides who gets it at the limit. */
    enum Use {
        /** Something new is added. Nobody gets it. */
        GROWTH,
        /** Clients give it back and take it again. They get as much as they had. */
        STANDING,
        /** A request or message is under way. Clients get as much as they had, and everybody gets a little. */
        WORK
    }

    private final String text;
    private final Memory memory;
    private final double share;
    private final long maxBytes;

    Holding(String text, Memory memory, double share) {
        this(text, memory, share, Long.MAX_VALUE);
    }

    Holding(String text, Memory memory, double share, long maxBytes) {
        this.text = text;
        this.memory = memory;
        this.share = share;
        this.maxBytes = maxBytes;
    }

    /** For messages. */
    public String text() {
        return text;
    }

    /** For metrics. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    public Memory memory() {
        return memory;
    }

    /** Whether it also counts towards the limit that these kinds have together. */
    public boolean isPooled() {
        return memory == Memory.HEAP || memory == Memory.LASTING;
    }

    Use use() {
        return switch (this) {
            case CONNECTIONS, SESSIONS, TOPICS, GROUPS -> Use.GROWTH;
            case WAITING_PULLS, CLIENTS, LOCKS -> Use.STANDING;
            case QUEUED_WORK,
                    GRPC_CALLS,
                    HTTP,
                    LEASES,
                    TRANSACTIONS,
                    REQUESTS,
                    PARSING,
                    FRAMES,
                    STALLED_READS,
                    WAITING_SENDS,
                    ANSWERS ->
                    Use.WORK;
        };
    }

    /** One request may exceed the limit while there is no other. Otherwise a small server could never take it. */
    boolean admitsOneOfAnySize() {
        return this == FRAMES || this == PARSING;
    }

    long limit(long heapBytes, long directBytes) {
        long all = memory == Memory.DIRECT ? directBytes : heapBytes;
        return Math.min(maxBytes, (long) (all * share));
    }
}
