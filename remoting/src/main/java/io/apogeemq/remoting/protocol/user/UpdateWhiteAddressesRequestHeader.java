package io.apogeemq.remoting.protocol.user;

import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.HeaderFields;
import io.apogeemq.remoting.command.HeaderWriter;

/**
 * Header of UPDATE_GLOBAL_WHITE_ADDRS_CONFIG (53).
 *
 * @param globalWhiteAddrs separated by commas
 * @param aclFileFullPath by default the main file
 */
public record UpdateWhiteAddressesRequestHeader(String globalWhiteAddrs, String aclFileFullPath)
        implements CommandHeader {

    public static UpdateWhiteAddressesRequestHeader read(HeaderFields in) {
        return new UpdateWhiteAddressesRequestHeader(
                in.requireString("globalWhiteAddrs"), in.stringOr("aclFileFullPath", ""));
    }

    @Override
    public void write(HeaderWriter out) {
        out.put("globalWhiteAddrs", globalWhiteAddrs);
        out.putUnlessEmpty("aclFileFullPath", aclFileFullPath);
    }
}
