package io.apogeemq.remoting.protocol.admin;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.json.BoundBody;
import java.util.List;

/**
 * Body of the reply to VERIFY_STORE (30001): the latest verification of a broker's store.
 *
 * @param run number of the verification since the broker started; 0 before the first. In the
 *     reply to a start request: the number of the requested one
 * @param problem why it ended early; empty if it did not
 */
@Wire.Default
public record VerifyStoreStatus(
        long run,
        boolean running,
        boolean complete,
        long beganMillis,
        long endedMillis,
        long logBytes,
        long logBytesTotal,
        long records,
        long damages,
        long notes,
        String problem,
        List<VerifyFinding> findings)
        implements BoundBody {

    public VerifyStoreStatus {
        findings = List.copyOf(findings);
    }
}
