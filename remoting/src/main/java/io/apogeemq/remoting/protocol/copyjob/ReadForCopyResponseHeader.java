package io.apogeemq.remoting.protocol.copyjob;

import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.HeaderFields;
import io.apogeemq.remoting.command.HeaderWriter;

/**
 * Header of the answer to READ_FOR_COPY (30061): the bounds of the queue.
 *
 * @param damaged whether the message at the wanted offset can't be read
 */
public record ReadForCopyResponseHeader(long minOffset, long maxOffset, boolean damaged)
        implements CommandHeader {

    public static ReadForCopyResponseHeader read(HeaderFields in) {
        return new ReadForCopyResponseHeader(
                in.requireLong("minOffset"),
                in.requireLong("maxOffset"),
                in.booleanOr("damaged", false));
    }

    @Override
    public void write(HeaderWriter out) {
        out.put("minOffset", minOffset);
        out.put("maxOffset", maxOffset);
        out.put("damaged", damaged);
    }
}
