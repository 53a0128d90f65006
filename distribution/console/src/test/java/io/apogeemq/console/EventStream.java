package io.apogeemq.console;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.e2e.Deadline;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.json.WireJson;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;

/** Server-sent events as a program reads them. The stream is open when the constructor returns. */
public final class EventStream implements AutoCloseable {
    private final HttpURLConnection connection;
    private final BufferedReader lines;
    private final StringBuilder all = new StringBuilder();

    public EventStream(String url, String... headers) throws IOException {
        connection = (HttpURLConnection) URI.create(url).toURL().openConnection(Proxy.NO_PROXY);
        connection.setReadTimeout((int) Deadline.LONG.toMillis());
        for (int i = 0; i < headers.length; i += 2) {
            connection.setRequestProperty(headers[i], headers[i + 1]);
        }
        InputStream in = connection.getInputStream();
        lines = new BufferedReader(new InputStreamReader(in, StandardCharsets.UTF_8));
    }

    /** The data of the next event of this name, which has one line of JSON. */
    public JsonObject next(String event) throws IOException {
        long end = System.nanoTime() + Deadline.LONG.toNanos();
        while (!line().equals("event: " + event)) {
            assertTrue(System.nanoTime() - end < 0, "no event '" + event + "'");
        }
        return WireJson.object(line().substring("data: ".length()));
    }

    /** Reads until the console ends the stream. */
    public void awaitEnd() throws IOException {
        long end = System.nanoTime() + Deadline.LONG.toNanos();
        for (String line = lines.readLine(); line != null; line = lines.readLine()) {
            assertTrue(System.nanoTime() - end < 0, "the stream goes on");
            all.append(line).append('\n');
        }
    }

    /** All that was read so far. */
    public String text() {
        return all.toString();
    }

    private String line() throws IOException {
        String line = lines.readLine();
        assertTrue(line != null, "the stream has ended");
        all.append(line).append('\n');
        return line;
    }

    @Override
    public void close() {
        connection.disconnect();
    }
}
