package io.apogeemq.http;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;

/**
 * An open stream of server-sent events.
 *
 * <p>Threads: confined to the thread of its {@link Response.EventSource}. Errors: once the peer is
 * gone, sending throws an {@link IOException}, which the source can let pass.
 */
public final class Events {
    /** Proxies close quiet connections, and only a write finds a peer that has vanished. */
    private static final Duration MAX_SILENCE = Duration.ofSeconds(15);

    /** The data, its lines, the event and its bytes. */
    private static final int BYTES_OF_A_CHAR = 8;

    private final ChunkedBody out;
    private final Allowance allowance;
    private long lastSentNanos;

    Events(ChunkedBody out, Allowance allowance) throws IOException {
        this.allowance = allowance;
        this.out = out;
        write(": open\n\n");
    }

    /** Sends an event, and blocks while the peer is behind. The data may have several lines. */
    public void send(String name, String data) throws IOException {
        long bytes = (long) BYTES_OF_A_CHAR * data.length();
        allowance.take(bytes);
        StringBuilder event = new StringBuilder("event: ").append(name).append('\n');
        for (String line : data.split("\r\n|\r|\n", -1)) {
            event.append("data: ").append(line).append('\n');
        }
        write(event.append('\n').toString());
        allowance.takeAnyway(-bytes);
    }

    /** Waits; returns false as soon as the peer is gone or the server closes. */
    public boolean pause(Duration time) throws IOException {
        if (out.awaitClose(time)) {
            return false;
        }
        if (System.nanoTime() - lastSentNanos > MAX_SILENCE.toNanos()) {
            write(": alive\n\n");
        }
        return true;
    }

    private void write(String text) throws IOException {
        out.write(text.getBytes(StandardCharsets.UTF_8));
        out.flush();
        lastSentNanos = System.nanoTime();
    }
}
