package io.apogeemq.remoting.protocol.admin;

import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.HeaderFields;
import io.apogeemq.remoting.command.HeaderWriter;

/**
 * Header of CHANGE_ARCHIVE, a request that only ApogeeMQ has.
 *
 * @param folder as in {@link ArchiveStatus}; empty for {@link #RELEASE}
 */
public record ArchiveChangeHeader(String action, String folder) implements CommandHeader {

    /** Create the topic of a folder, with its archived messages. A restored topic gets those that it lacks. */
    public static final String ADOPT = "adopt";

    /** Delete the foreign objects of a folder. */
    public static final String REMOVE = "remove";

    /** Go on without the missing objects of a folder. Nothing is deleted. */
    public static final String FORGET = "forget";

    /** Let a restored store write and delete objects. */
    public static final String RELEASE = "release";

    public static ArchiveChangeHeader read(HeaderFields in) {
        return new ArchiveChangeHeader(in.requireString("action"), in.stringOr("folder", ""));
    }

    @Override
    public void write(HeaderWriter out) {
        out.put("action", action);
        out.put("folder", folder);
    }
}
