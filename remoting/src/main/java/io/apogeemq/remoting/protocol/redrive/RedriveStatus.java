package io.apogeemq.remoting.protocol.redrive;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.json.BoundBody;

/**
 * A redrive and its progress. The broker also stores it in its topic of redrives.
 *
 * @param id number of the redrive on its broker
 * @param requestedBy address of the client that started it
 * @param endedMillis 0 while it runs
 * @param complete whether it reached the end; false if it runs or was stopped
 * @param nextOffset queue offset of the next dead letter
 * @param endOffset queue offset behind the last dead letter at the start; later ones are not sent
 * @param copiesFrom physical offset up to which all copies are counted
 * @param sent number of messages sent; in a dry run: of those that would be
 * @param skipped number of selected messages that can't be sent
 * @param problem why the last one was skipped; empty if none was
 */
public record RedriveStatus(
        long id,
        RedriveOrder order,
        @Wire.Default String requestedBy,
        @Wire.Default long beganMillis,
        @Wire.Default long endedMillis,
        boolean complete,
        long nextOffset,
        long endOffset,
        long copiesFrom,
        @Wire.Default long sent,
        @Wire.Default long skipped,
        @Wire.Default String problem)
        implements BoundBody {

    public boolean isRunning() {
        return endedMillis == 0;
    }
}
