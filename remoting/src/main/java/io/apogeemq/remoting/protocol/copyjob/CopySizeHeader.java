package io.apogeemq.remoting.protocol.copyjob;

import io.apogeemq.remoting.command.BoundHeader;

/**
 * The estimated size of a job's copies: the answer to {@link CopyJobRequestHeader#SIZE}, and a part of
 * the request {@link CopyJobRequestHeader#CHECK}.
 */
public record CopySizeHeader(long bytes) implements BoundHeader {}
