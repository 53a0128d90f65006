package io.apogeemq.remoting.command;

/**
 * Shows the fields of an outgoing command as its receiver will see them.
 *
 * <p>Threads: confined to one thread, and reused for one command after another.
 */
public final class OutgoingFields {
    private final HeaderBuffer bytes = new HeaderBuffer();
    private final BinaryHeaderWriter writer = new BinaryHeaderWriter(bytes);
    private final BinaryHeaderReader reader = new BinaryHeaderReader();
    private final HeaderFields fields = new HeaderFields(new Utf8Strings(1));

    /** The fields, without empty ones; valid until the next call. */
    public HeaderFields of(RemotingCommand command) {
        bytes.clear();
        writer.write(command);
        reader.read(bytes.data(), bytes.length(), fields);
        return fields;
    }
}
