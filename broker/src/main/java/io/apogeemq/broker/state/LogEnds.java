package io.apogeemq.broker.state;

import io.apogeemq.common.error.MqException;
import io.apogeemq.common.io.DurableFiles;
import io.apogeemq.remoting.json.BoundBody;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * {@code config/logEnds.json}: where the log ended each time that this broker began to lead, and when it last stopped. A
 * slave's log can part from this one only at such a start. Its cause decides whether the slave may give up its tail.
 *
 * <p>Threads: one at a time begins or ends a role, with a new instance; any thread then reads that one.
 */
public final class LogEnds {
    private static final Logger log = LoggerFactory.getLogger(LogEnds.class);

    private static final int MAX_STARTS = 100;

    /** Why the log ends where it does. At the same offset, a later one overrules an earlier one. The names are stored. */
    public enum Cause {
        /** A stop or a kill, which takes nothing that a slave has got. */
        RESTART,

        /** A failover or a power cut, which may take the tail of an asynchronous master. */
        FAILOVER,

        /** Damage or a restore. */
        LOSS
    }

    public record Start(long logEnd, Cause cause) implements BoundBody {}

    /**
     * @param starts by ascending offset
     * @param next what is known about the next start
     * @param stoppedAt 0 unless a master has stopped cleanly, and no role has begun since
     */
    private record Content(List<Start> starts, Cause next, long stoppedAt) implements BoundBody {
        /** An earlier release or Apache's broker may have had a failover. */
        static final Content UNKNOWN = new Content(List.of(), Cause.FAILOVER, 0);
    }

    private final JsonTable<Content> file;
    private Content content;

    public LogEnds(DurableFiles files, Path configDir) {
        this.file =
                new JsonTable<>(
                        files, configDir.resolve("logEnds.json"), it -> it.as(Content.class));
        this.content = file.loadIfReadable().orElse(Content.UNKNOWN);
    }

    /** Notes a cause for the next start, before recovery removes its traces. */
    public void expect(Cause cause) {
        save(new Content(content.starts, graver(cause, content.next), content.stoppedAt));
    }

    /** This broker begins to copy another log. If it leads again, that is a failover. */
    public void follow() {
        save(Content.UNKNOWN);
    }

    /** This broker begins to lead. Call before anything is appended. */
    public void lead(long logEnd) {
        Cause cause = content.next;
        List<Start> starts = new ArrayList<>();
        for (Start start : content.starts) {
            if (start.logEnd < logEnd) {
                starts.add(start);
            } else {
                cause = graver(cause, start.cause);
            }
        }
        starts.add(new Start(logEnd, cause));
        if (starts.size() > MAX_STARTS) {
            starts.remove(0);
        }
        save(new Content(starts, Cause.RESTART, 0));
    }

    public void stop(long logEnd) {
        save(new Content(content.starts, content.next, logEnd));
    }

    /** Whether the log was longer when this master stopped, whatever has shortened it. */
    public boolean wasLongerThan(long logEnd) {
        return content.stoppedAt > logEnd;
    }

    /** The start that explains why another log differs from an offset on. Without one, this log is damaged there. */
    public Optional<Start> firstFrom(long physicalOffset) {
        return content.starts.stream().filter(it -> it.logEnd >= physicalOffset).findFirst();
    }

    private static Cause graver(Cause one, Cause other) {
        return one.compareTo(other) > 0 ? one : other;
    }

    /** A failure stops no start: a slave then keeps its tail, and says so. */
    private void save(Content changed) {
        if (!changed.equals(content)) {
            content = changed;
            try {
                file.write(changed);
            } catch (MqException e) {
                log.warn("the end of the log can't be noted, check the disk", e);
            }
        }
    }
}
