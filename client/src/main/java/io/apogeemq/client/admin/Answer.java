package io.apogeemq.client.admin;

import io.apogeemq.remoting.command.HeaderFields;
import java.util.function.Function;

/**
 * A successful response.
 *
 * @param remark additional text from the server; may be empty
 */
record Answer(HeaderFields fields, byte[] body, String remark) {

    /** The body, as {@code reader} reads it. */
    <T> T as(Function<byte[], T> reader) {
        return reader.apply(body);
    }
}
