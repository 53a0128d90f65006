package io.apogeemq.console.frame;

import io.apogeemq.http.Response;
import java.util.function.Consumer;

/** Answers that a browser saves as files. */
public final class Download {
    private static final int MAX_NAME_LENGTH = 200;

    private Download() {}

    /** A file; what is unusual in its name becomes '_'. */
    public static Response of(String fileName, String mediaType, Response.BodyWriter writer) {
        return of(fileName, Response.streamed(mediaType, writer));
    }

    /** The same for any answer. */
    public static Response of(String fileName, Response content) {
        String plain = fileName.replaceAll("[^A-Za-z0-9._-]", "_");
        String name = plain.substring(Math.max(0, plain.length() - MAX_NAME_LENGTH));
        return content.withHeader("Content-Disposition", "attachment; filename=\"" + name + "\"");
    }

    /** A table for spreadsheets. */
    public static Response csv(String fileName, Consumer<Csv> rows) {
        return of(
                fileName,
                "text/csv; charset=utf-8",
                out -> {
                    var csv = new Csv(out);
                    rows.accept(csv);
                    csv.end();
                });
    }
}
