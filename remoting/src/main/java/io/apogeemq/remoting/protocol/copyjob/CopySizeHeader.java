package io.apogeemq.remoting.protocol.copyjob;

import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.HeaderFields;
import io.apogeemq.remoting.command.HeaderWriter;

/**
 * The estimated size of a job's copies: the answer to {@link CopyJobRequestHeader#SIZE}, and a part of
 * the request {@link CopyJobRequestHeader#CHECK}.
 */
public record CopySizeHeader(long bytes) implements CommandHeader {
    public static CopySizeHeader read(HeaderFields in) {
        return new CopySizeHeader(in.requireLong("bytes"));
    }

    @Override
    public void write(HeaderWriter out) {
        out.put("bytes", bytes);
    }
}
