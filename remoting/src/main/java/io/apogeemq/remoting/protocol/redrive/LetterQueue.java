package io.apogeemq.remoting.protocol.redrive;

import io.apogeemq.common.message.MessageExt;
import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.json.BoundBody;

/**
 * Body of the reply to GET_DEAD_LETTER_STATES (30007): the dead letters of a group on one broker. They are all in the first
 * queue of their topic. The request has the header of GET_CONSUMER_CONNECTION_LIST.
 */
public record LetterQueue(long minOffset, long maxOffset, @Wire.Default LetterStates states)
        implements BoundBody {
    public static final LetterQueue EMPTY = new LetterQueue(0, 0, LetterStates.ALL_OPEN);

    public long stored() {
        return Math.max(0, maxOffset - minOffset);
    }

    public long count(LetterState state) {
        return states.count(minOffset, maxOffset, state);
    }

    public LetterState stateOf(MessageExt letter) {
        return stateOf(letter.queueId(), letter.queueOffset());
    }

    public LetterState stateOf(int queueId, long queueOffset) {
        return queueId == 0 ? states.at(queueOffset) : LetterState.OPEN;
    }
}
