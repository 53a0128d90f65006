package io.apogeemq.compare.method;

import java.io.IOException;

/** What the method needs from the machine that both sides share. */
public interface Machine {
    /** Finishes what the last round has left to do, so that the other side does not pay for it. */
    void settle() throws Exception;

    /** The share of the processors that other programs have taken since the last call. */
    double foreignShare() throws IOException;
}
