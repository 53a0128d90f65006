package io.apogeemq.remoting.protocol.pop;

import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.HeaderFields;
import io.apogeemq.remoting.command.HeaderWriter;

/** Header of the reply to POLLING_INFO (200055): the number of waiting pops. */
public record PollingInfoResponseHeader(int pollingNum) implements CommandHeader {

    public static PollingInfoResponseHeader read(HeaderFields in) {
        return new PollingInfoResponseHeader(in.requireInt("pollingNum"));
    }

    @Override
    public void write(HeaderWriter out) {
        out.put("pollingNum", pollingNum);
    }
}
