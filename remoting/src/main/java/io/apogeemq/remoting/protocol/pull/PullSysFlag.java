package io.apogeemq.remoting.protocol.pull;

import io.apogeemq.common.topic.QueueLayout;

/**
 * The bits of {@link PullMessageRequestHeader#sysFlag}.
 *
 * <p>Source: wire spec, requests-core, "Pulling".
 */
public final class PullSysFlag {

    /** Store the commitOffset of the request. */
    public static final int COMMIT_OFFSET = 1;

    /** Wait if there is no message. */
    public static final int SUSPEND = 1 << 1;

    /** The request carries its subscription. */
    public static final int SUBSCRIPTION = 1 << 2;

    /** From a lite pull consumer. */
    public static final int LITE_PULL = 1 << 4;

    /** Ours: the consumer unpacks packed batches and filters their tags, so they come as stored. */
    public static final int PACKED = 1 << 16;

    private PullSysFlag() {}

    /** Whether the bit is set. */
    public static boolean has(int sysFlag, int bit) {
        return (sysFlag & bit) != 0;
    }

    /** Whether a consumer with these flags gets whole batches from a topic of this layout. */
    public static boolean takesBatches(int sysFlag, QueueLayout layout) {
        return layout == QueueLayout.PACKED && has(sysFlag, PACKED);
    }
}
