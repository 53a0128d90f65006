package io.apogeemq.remoting.protocol.register;

import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.HeaderFields;
import io.apogeemq.remoting.command.HeaderWriter;
import java.util.Objects;

/**
 * Header of the reply to REGISTER_BROKER (103); empty for a master.
 *
 * <p>Source: wire spec, requests-namesrv, section 2.
 */
public record RegisterBrokerResponseHeader(String haServerAddr, String masterAddr)
        implements CommandHeader {

    public RegisterBrokerResponseHeader {
        Objects.requireNonNull(haServerAddr, "haServerAddr");
        Objects.requireNonNull(masterAddr, "masterAddr");
    }

    public static RegisterBrokerResponseHeader read(HeaderFields in) {
        return new RegisterBrokerResponseHeader(
                in.stringOr("haServerAddr", ""), in.stringOr("masterAddr", ""));
    }

    @Override
    public void write(HeaderWriter out) {
        out.putUnlessEmpty("haServerAddr", haServerAddr);
        out.putUnlessEmpty("masterAddr", masterAddr);
    }
}
