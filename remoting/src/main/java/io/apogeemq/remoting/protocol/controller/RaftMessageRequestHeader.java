package io.apogeemq.remoting.protocol.controller;

import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.HeaderFields;
import io.apogeemq.remoting.command.HeaderWriter;
import java.util.Objects;

/**
 * Header of RAFT_MESSAGE (30012), from one controller to another. Request and response have a
 * message of the Raft library as their body.
 *
 * @param call which call of the Raft protocol it is
 * @param isNewcomer whether the sender began without data and has not caught up yet
 * @param origin tells groups of one name apart; empty if the sender does not know it
 */
public record RaftMessageRequestHeader(String call, boolean isNewcomer, String origin)
        implements CommandHeader {
    public RaftMessageRequestHeader {
        Objects.requireNonNull(call, "call");
        Objects.requireNonNull(origin, "origin");
    }

    public static RaftMessageRequestHeader read(HeaderFields in) {
        return new RaftMessageRequestHeader(
                in.requireString("call"),
                in.booleanOr("newcomer", false),
                in.stringOr("origin", ""));
    }

    @Override
    public void write(HeaderWriter out) {
        out.put("call", call);
        out.put("newcomer", isNewcomer);
        out.put("origin", origin);
    }
}
