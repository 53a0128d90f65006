package io.apogeemq.remoting.protocol.timer;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.json.BoundBody;
import java.util.List;

/**
 * Body of the reply to LIST_TIMERS (30004).
 *
 * @param waiting number of messages of all topics that wait; {@link #NOT_TOLD} for a user who may read only some topics
 * @param timers some of them, by due second
 * @param nextSecond where the next request continues; {@link #END} if these were the last
 */
public record WaitingTimerList(
        @Wire.Default long waiting, List<WaitingTimer> timers, @Wire.Default(END) long nextSecond)
        implements BoundBody {

    public static final long END = -1;
    public static final long NOT_TOLD = -1;

    public WaitingTimerList {
        timers = List.copyOf(timers);
    }
}
