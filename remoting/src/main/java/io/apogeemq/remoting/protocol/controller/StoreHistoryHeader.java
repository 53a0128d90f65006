package io.apogeemq.remoting.protocol.controller;

import io.apogeemq.remoting.command.BoundHeader;

/**
 * Header of the reply to GET_STORE_HISTORY (30040), which is asked with a {@link
 * RegisterToControllerRequestHeader}: how far the store of a member had come.
 *
 * @param generation the highest that it has registered with
 * @param epoch of its last heartbeat; 0 if this controller process has seen none
 * @param confirmedOffset the same
 */
public record StoreHistoryHeader(long generation, int epoch, long confirmedOffset)
        implements BoundHeader {
    /** Nothing is known. */
    public static final StoreHistoryHeader NONE = new StoreHistoryHeader(0, 0, 0);
}
