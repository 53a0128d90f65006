package io.apogeemq.remoting.protocol.user;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.command.BoundHeader;

/**
 * Header of UPDATE_GLOBAL_WHITE_ADDRS_CONFIG (53).
 *
 * @param globalWhiteAddrs separated by commas
 * @param aclFileFullPath by default the main file
 */
public record UpdateWhiteAddressesRequestHeader(
        String globalWhiteAddrs, @Wire.Sparse String aclFileFullPath) implements BoundHeader {}
