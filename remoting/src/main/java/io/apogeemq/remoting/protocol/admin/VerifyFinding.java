package io.apogeemq.remoting.protocol.admin;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.json.BoundBody;

/**
 * One finding of a store verification.
 *
 * @param kind name of the kind of finding, in capitals
 * @param damage whether this is damage, or only a notice
 * @param place file, position, offsets, topic and queue, as far as known
 * @param detail what was found
 * @param meaning what the kind means
 * @param advice what to do
 * @param count number of affected bytes or entries
 */
@Wire.Default
public record VerifyFinding(
        String kind,
        @Wire.Default(flag = true) boolean damage,
        String place,
        String detail,
        String meaning,
        String advice,
        @Wire.Default(1) long count)
        implements BoundBody {}
