package io.apogeemq.remoting.protocol.controller;

import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.HeaderFields;
import io.apogeemq.remoting.command.HeaderWriter;

/**
 * Header of the reply to GET_STORE_HISTORY (30040), which is asked with a {@link
 * RegisterToControllerRequestHeader}: how far the store of a member had come.
 *
 * @param generation the highest that it has registered with
 * @param epoch of its last heartbeat; 0 if this controller process has seen none
 * @param confirmedOffset the same
 */
public record StoreHistoryHeader(long generation, int epoch, long confirmedOffset)
        implements CommandHeader {
    /** Nothing is known. */
    public static final StoreHistoryHeader NONE = new StoreHistoryHeader(0, 0, 0);

    public static StoreHistoryHeader read(HeaderFields in) {
        return new StoreHistoryHeader(
                in.requireLong("generation"),
                in.requireInt("epoch"),
                in.requireLong("confirmedOffset"));
    }

    @Override
    public void write(HeaderWriter out) {
        out.put("generation", generation);
        out.put("epoch", epoch);
        out.put("confirmedOffset", confirmedOffset);
    }
}
