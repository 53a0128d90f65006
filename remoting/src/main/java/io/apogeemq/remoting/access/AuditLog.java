package io.apogeemq.remoting.access;

import io.apogeemq.common.access.IpAddress;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.LogThrottle;
import io.apogeemq.common.concurrent.Workers;
import io.apogeemq.remoting.code.Reason;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.json.JsonBody;
import io.apogeemq.remoting.json.JsonOut;
import io.apogeemq.remoting.json.JsonValue;
import io.apogeemq.remoting.json.WireJson;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.IntFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes changes, refusals, sign-ins and the reads of tools to the logger {@value #LOGGER}, one JSON object a line.
 *
 * <p>Every change gets a line. Refusals and failures are limited by {@link RecentRefusals}, so they can neither
 * fill the disk nor crowd out changes. Reads and sign-ins have such a limit of their own. Lines that find the queue full are dropped, and the next one
 * has their number.
 *
 * <p>Threads: safe for any thread, and never blocks; the thread {@code audit} writes.
 */
public final class AuditLog {
    /** The name of the logger. */
    public static final String LOGGER = "audit";

    private static final Logger lines = LoggerFactory.getLogger(LOGGER);
    private static final Logger log = LoggerFactory.getLogger(AuditLog.class);

    private static final int MAX_QUEUED = 4096;
    private static final int MAX_CHARS = 255; // of one text from a client
    private static final int MAX_VALUES = 1000; // of one detail
    private static final Duration WARNING_INTERVAL = Duration.ofSeconds(10);

    /** The header fields that say what is changed. Others may hold a secret. */
    private static final List<String> NAMING_FIELDS =
            List.of(
                    """
                    action brokerId brokerName clusterName id key name namespace offset perm queueId
                    readQueueNums readable timestamp topic value writeQueueNums"""
                            .split("\\s"));

    private final String server;
    private final Clock clock;
    private final Workers writer; // null: there is no audit log
    private final RecentRefusals recent;
    private final RecentRefusals recentUses;
    private final RecentRefusals recentUsers;
    private final AtomicLong repeatedUses = new AtomicLong(); // since the last line of one
    private volatile Tolerated tolerated;
    private final LogThrottle warnings;
    private final LongAdder refusals = new LongAdder();
    private final AtomicLong repeats = new AtomicLong(); // since the last line of a refusal
    private final AtomicLong dropped = new AtomicLong();

    /** @param thread makes one with a queue of the given capacity */
    public AuditLog(String server, boolean isEnabled, Clock clock, IntFunction<Workers> thread) {
        this.server = server;
        this.clock = clock;
        this.writer = isEnabled ? thread.apply(MAX_QUEUED) : null;
        this.recent = new RecentRefusals(clock);
        this.recentUses = new RecentRefusals(clock);
        this.recentUsers = new RecentRefusals(clock);
        this.tolerated = new Tolerated(clock);
        this.warnings = new LogThrottle(WARNING_INTERVAL, clock);
    }

    /** A request that changes something, until it is answered. Threads: safe for any thread. */
    final class Change {
        private final Sender sender;
        private final int code;
        private final Map<String, Set<String>> details = new TreeMap<>(); // guarded by this

        private volatile boolean isDryRun;

        private Change(Sender sender, int code) {
            this.sender = sender;
            this.code = code;
        }

        synchronized void note(String name, String value) {
            if (!value.isEmpty()) {
                Set<String> values = details.computeIfAbsent(name, any -> new LinkedHashSet<>());
                values.add(values.size() < MAX_VALUES ? cut(value) : "...");
            }
        }

        /** Notes each member that differs, and each attribute by its own name. */
        void noteValues(String subject, JsonBody before, JsonBody after) {
            Map<String, String> old = membersOf(before);
            Map<String, String> now = membersOf(after);
            old.keySet().forEach(name -> now.putIfAbsent(name, ""));
            now.entrySet().removeAll(old.entrySet());
            now.forEach((name, value) -> note("values", subject + ": " + name + "=" + value));
        }

        void markAsDryRun() {
            isDryRun = true;
        }

        synchronized void end(int responseCode, String remark) {
            if (responseCode == ResponseCode.NO_PERMISSION) {
                if (!Reason.NOT_AUTHORIZED.begins(remark)) { // by the handler: no line yet
                    refused(true, sender.name(), sender.address(), code, cut(remark));
                }
                return;
            }
            if (isDryRun) {
                return;
            }
            // Any user can make changes fail, as often as it likes.
            long key =
                    key(sender.name(), sender.address(), code, details.hashCode() + responseCode);
            if (responseCode != ResponseCode.SUCCESS && !takeLine(recent.isNew(key))) {
                return;
            }
            Map<String, String> texts = new TreeMap<>();
            details.forEach((name, values) -> texts.put(name, String.join(",", values)));
            write(
                    "change",
                    sender.name(),
                    sender.address(),
                    RequestCode.nameOf(code),
                    out ->
                            out.member("result", ResponseCode.nameOf(responseCode))
                                    .texts("details", texts));
        }
    }

    private static Map<String, String> membersOf(JsonBody settings) {
        Map<String, String> members = new TreeMap<>();
        WireJson.object(WireJson.text(settings))
                .entries()
                .forEach(it -> flatten(it.key().asString(), it.value(), members));
        return members;
    }

    private static void flatten(String name, JsonValue value, Map<String, String> into) {
        if (value.isObject()) {
            value.asObject()
                    .entries()
                    .forEach(it -> flatten(name + "." + it.key().asString(), it.value(), into));
        } else if (value.isStructure()) {
            value.asArray().toList(it -> it).forEach(it -> flatten(name, it, into));
        } else if (!value.isAbsent()) {
            into.merge(name, value.asString(), (some, more) -> some + " " + more);
        }
    }

    /** Logs a change that a visitor has made through the console, whose brokers see only the console's address. */
    public void noteChange(String user, IpAddress from, String request, int status) {
        if (status == 200 || takeLine(recent.isNew(key(user, from, request.hashCode(), status)))) {
            String result = status == 200 ? "SUCCESS" : "HTTP " + status;
            write("change", user, from, cut(request), out -> out.member("result", result));
        }
    }

    /** Null if there is no audit log. */
    Change begin(Sender sender, RemotingCommand request) {
        if (writer == null) {
            return null;
        }
        Change change = new Change(sender, request.code());
        NAMING_FIELDS.forEach(name -> change.note(name, request.fields().stringOr(name, "")));
        return change;
    }

    /**
     * Logs a use that changes nothing, such as a read or a sign-in. The same one gets a line once a minute.
     *
     * @param topic empty if it concerns none
     */
    public void note(String event, String user, IpAddress from, String request, String topic) {
        if (writer == null) {
            return;
        }
        long key = key(user, from, request.hashCode(), 31 * event.hashCode() + topic.hashCode());
        // One user can use up the lines, but can't hide another.
        boolean isFirstOfUser = recentUsers.isNew(key(user, from, 0, event.hashCode()));
        if ((recentUses.isNew(key) && recentUses.takeLine()) || isFirstOfUser) {
            long unlogged = repeatedUses.getAndSet(0);
            write(
                    event,
                    user,
                    from,
                    request,
                    out -> out.memberUnlessEmpty("topic", cut(topic)).member("unlogged", unlogged));
        } else {
            repeatedUses.incrementAndGet();
        }
    }

    /** Whether a refusal is worth its texts; one that is not is counted. */
    boolean isNews(String user, IpAddress from, int code, int subject) {
        if (recent.isNew(key(user, from, code, subject))) {
            return true;
        }
        refusals.increment();
        repeats.incrementAndGet();
        return false;
    }

    /** @param isReal false if the request goes on, in log-only mode */
    void refused(boolean isReal, String user, IpAddress from, int code, String why) {
        refused(isReal, user, from, RequestCode.nameOf(code), why);
    }

    void refused(boolean isReal, String user, IpAddress from, String request, String why) {
        refusals.increment();
        long key = key(user, from, request.hashCode(), why.hashCode() + (isReal ? 1 : 0));
        boolean isNew = recent.isNew(key);
        if (isNew && !isReal) {
            tolerated.note(user, from, cut(request + ": " + why));
        }
        if (!takeLine(isNew)) {
            return;
        }
        long unlogged = repeats.getAndSet(0);
        String event = isReal ? "refused" : "would-refuse";
        write(
                event,
                user,
                from,
                request,
                out -> out.member("reason", why).member("unlogged", unlogged));
        if (warnings.pass() != LogThrottle.SUPPRESSED) {
            log.warn(
                    "{} request={} user={} peer={} reason={} total={}",
                    isReal ? "request refused" : "request would be refused",
                    request,
                    user,
                    from,
                    why,
                    refusals.sum());
        }
    }

    void succeed(AuditLog earlier) {
        tolerated = earlier.tolerated;
    }

    Tolerated tolerated() {
        return tolerated;
    }

    private boolean takeLine(boolean isNew) {
        boolean hasRoom = isNew && recent.takeLine();
        if (!hasRoom) {
            repeats.incrementAndGet();
        }
        return hasRoom;
    }

    private static long key(String user, IpAddress from, int request, int subject) {
        long prime = 1_000_003;
        long peer = from.high() * prime + from.low();
        return ((peer * prime + user.hashCode()) * prime + request) * prime + subject;
    }

    long refusals() {
        return refusals.sum();
    }

    private void write(String event, String user, IpAddress from, String request, JsonBody rest) {
        if (writer == null) {
            return;
        }
        long millis = clock.millis();
        JsonBody line =
                out -> {
                    out.beginObject()
                            .member("time", Instant.ofEpochMilli(millis).toString())
                            .member("server", server)
                            .member("event", event)
                            .member("user", user)
                            .member("address", from.toString())
                            .member("request", request);
                    rest.write(out);
                    writeDropped(out);
                    out.endObject();
                };
        if (!writer.tryExecute(() -> lines.info(WireJson.text(line)))) {
            dropped.incrementAndGet();
        }
    }

    private void writeDropped(JsonOut out) {
        long count = dropped.getAndSet(0);
        if (count > 0) {
            out.member("dropped", count);
        }
    }

    /** A client's text for a message, of bounded length. */
    static String quoted(String text) {
        return "'" + cut(text) + "'";
    }

    private static String cut(String text) {
        return text.length() <= MAX_CHARS ? text : text.substring(0, MAX_CHARS) + "...";
    }

    /** Writes what is left. */
    public void close() {
        if (writer != null) {
            writer.close();
        }
    }
}
