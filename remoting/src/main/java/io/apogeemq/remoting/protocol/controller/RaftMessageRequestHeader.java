package io.apogeemq.remoting.protocol.controller;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.command.BoundHeader;

/**
 * Header of RAFT_MESSAGE (30012), from one controller to another. Request and response have a
 * message of the Raft library as their body.
 *
 * @param call which call of the Raft protocol it is
 * @param isNewcomer whether the sender began without data and has not caught up yet
 * @param origin tells groups of one name apart; empty if the sender does not know it
 * @param history from a candidate, an outline of what it has applied, as JSON; otherwise empty
 */
public record RaftMessageRequestHeader(
        String call,
        @Wire.Name("newcomer") boolean isNewcomer,
        @Wire.Default String origin,
        @Wire.Default String history)
        implements BoundHeader {}
