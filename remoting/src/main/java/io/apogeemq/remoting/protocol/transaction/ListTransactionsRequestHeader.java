package io.apogeemq.remoting.protocol.transaction;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.command.BoundHeader;

/**
 * Header of LIST_TRANSACTIONS (30003), a request that only ApogeeMQ has.
 *
 * @param queueOffset of the first half message to look at; 0 for the oldest
 * @param most maximum number of transactions in the answer; the broker may return fewer
 */
public record ListTransactionsRequestHeader(
        @Wire.Default long queueOffset, @Wire.Default(Integer.MAX_VALUE) int most)
        implements BoundHeader {}
