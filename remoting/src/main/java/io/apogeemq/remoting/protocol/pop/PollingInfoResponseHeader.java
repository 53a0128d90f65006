package io.apogeemq.remoting.protocol.pop;

import io.apogeemq.remoting.command.BoundHeader;

/** Header of the reply to POLLING_INFO (200055): the number of waiting pops. */
public record PollingInfoResponseHeader(int pollingNum) implements BoundHeader {}
