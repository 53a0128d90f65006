package io.apogeemq.remoting.protocol.copyjob;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.protocol.redrive.LetterStates;

/**
 * New states for the dead letters at the source of a job.
 *
 * @param newestMillis store time of the newest letter that the job has read. If the source has lost letters since, their
 *     offsets go to later ones, which must stay open
 */
public record ClosedLetters(
        @Wire.Name("closed") @Wire.Sparse LetterStates states,
        @Wire.Name("closedMillis") @Wire.Sparse long newestMillis) {
    public static final ClosedLetters NONE = new ClosedLetters(LetterStates.ALL_OPEN, 0);

    public ClosedLetters {
        newestMillis = states.isAllOpen() ? 0 : newestMillis;
    }
}
