package io.apogeemq.client.admin;

import io.apogeemq.remoting.command.HeaderFields;
import io.apogeemq.remoting.json.BoundBody;
import io.apogeemq.remoting.json.WireJson;
import java.util.function.Function;

/**
 * A successful response.
 *
 * @param remark additional text from the server; may be empty
 */
record Answer(HeaderFields fields, byte[] body, String remark) {

    /** The body as a bound record. */
    <T extends BoundBody> T as(Class<T> type) {
        return WireJson.read(body, type);
    }

    /** The body, as {@code reader} reads it. */
    <T> T as(Function<byte[], T> reader) {
        return reader.apply(body);
    }
}
