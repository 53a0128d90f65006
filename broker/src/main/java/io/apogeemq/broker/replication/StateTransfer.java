package io.apogeemq.broker.replication;

import io.apogeemq.broker.member.BrokerCalls;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.remoting.client.Response;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.HeaderFields;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.json.JsonBody;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.server.Reply;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;

/**
 * Both ends of FETCH_STATE (30010), which carries a document of any size in parts.
 *
 * <pre>
 * request    withTables   false: only the progress that is not in the journal
 *            forNewSet    true: what {@link Seeding} needs
 *            id, from     of a document that was begun, and its next byte; absent at first
 * response   id, bytes    of the whole document; the body is the next part
 * </pre>
 *
 * <p>Threads: the replication executor serves; a thread that may wait for the network fetches.
 */
final class StateTransfer {
    private static final int PART_BYTES = 1 << 20;
    private static final int MAX_DOCUMENTS = 4;
    private static final long KEPT_NANOS = Duration.ofSeconds(30).toNanos();

    private record Document(ByteBuffer content, long readNanos) {}

    private final Clock clock;
    private final AtomicLong lastId;
    private final Map<Long, Document> begun = new ConcurrentHashMap<>();

    StateTransfer(Clock clock) {
        this.clock = clock;
        this.lastId = new AtomicLong(clock.millis() << 10); // differs from those of earlier terms
    }

    /** @param source makes a document, with or without tables */
    void serve(RemotingCommand request, Reply reply, Function<Boolean, JsonBody> source) {
        begun.values().removeIf(it -> clock.nanoTime() - it.readNanos > KEPT_NANOS);
        HeaderFields fields = request.fields();
        int from = fields.intOr("from", 0);
        long id = from == 0 ? lastId.incrementAndGet() : fields.requireLong("id");
        ByteBuffer content =
                from == 0 ? begin(fields.booleanOr("withTables", false), source) : resume(id, from);
        byte[] part = new byte[Math.min(PART_BYTES, content.remaining())];
        if (content.get(part).hasRemaining()) {
            begun.put(id, new Document(content, clock.nanoTime()));
        }
        reply.succeed(
                out -> {
                    out.put("id", id);
                    out.put("bytes", content.limit());
                },
                part);
    }

    private ByteBuffer begin(boolean withTables, Function<Boolean, JsonBody> source) {
        if (withTables && begun.size() >= MAX_DOCUMENTS) {
            throw RequestRefused.busy("other slaves are fetching the tables, try again");
        }
        return ByteBuffer.wrap(source.apply(withTables).toJson());
    }

    private ByteBuffer resume(long id, int from) {
        Document document = begun.remove(id);
        if (document == null || document.content.position() != from) {
            throw RequestRefused.invalid(
                    "snapshot '" + id + "' does not continue at '" + from + "': begin again");
        }
        return document.content;
    }

    /** The whole document; empty if the master has no journal. */
    static Optional<JsonObject> fetch(BrokerCalls calls, String master, boolean withTables)
            throws IOException {
        return fetch(calls, master, out -> out.put("withTables", withTables));
    }

    /** The same for the document that these fields ask for. */
    static Optional<JsonObject> fetch(BrokerCalls calls, String master, CommandHeader first)
            throws IOException {
        ByteArrayOutputStream content = new ByteArrayOutputStream();
        CommandHeader next = first;
        while (true) {
            Response response =
                    calls.call(master, RemotingCommand.request(RequestCode.FETCH_STATE, next));
            if (response.isUnsupported()) {
                return Optional.empty();
            }
            byte[] part = response.body();
            if (!response.isSuccess() || part.length == 0) {
                throw new IOException("master '" + master + "' answers: " + response.remark());
            }
            content.write(part);
            if (content.size() >= response.fields().requireInt("bytes")) {
                return Optional.of(WireJson.file(content.toByteArray()));
            }
            long id = response.fields().requireLong("id");
            next =
                    out -> {
                        out.put("id", id);
                        out.put("from", content.size());
                    };
        }
    }
}
