package io.apogeemq.remoting.protocol.admin;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.command.BoundHeader;

/**
 * Header of CHANGE_ARCHIVE, a request that only ApogeeMQ has.
 *
 * @param folder as in {@link ArchiveStatus}; empty for {@link #RELEASE}
 */
public record ArchiveChangeHeader(String action, @Wire.Default String folder)
        implements BoundHeader {

    /** Create the topic of a folder, with its archived messages. A restored topic gets those that it lacks. */
    public static final String ADOPT = "adopt";

    /** Delete the foreign objects of a folder. */
    public static final String REMOVE = "remove";

    /** Go on without the missing objects of a folder. Nothing is deleted. */
    public static final String FORGET = "forget";

    /** The body of the answer to a {@link #FORGET} that has changed nothing. */
    public static final String UNCHANGED = "unchanged";

    /** Let a restored store write and delete objects. */
    public static final String RELEASE = "release";

    /** Applications may give null for no folder. */
    @Override
    public void requireValues() {}
}
