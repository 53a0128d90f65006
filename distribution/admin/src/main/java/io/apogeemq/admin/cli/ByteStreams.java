package io.apogeemq.admin.cli;

import java.io.InputStream;
import java.io.OutputStream;

/**
 * Standard input and output, for commands in a pipe.
 *
 * @param out escapes nothing, and tells why a write has failed
 */
public record ByteStreams(InputStream in, OutputStream out) {}
