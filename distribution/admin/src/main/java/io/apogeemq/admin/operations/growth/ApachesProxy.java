package io.apogeemq.admin.operations.growth;

/** How Apache's proxy in cluster mode shows at its brokers. Its own clients don't. */
public final class ApachesProxy {
    /** Proxies tell each other of their consumers through it. */
    public static final String TOPIC = "DefaultHeartBeatSyncerTopic";

    /** Each proxy is a member of it. */
    public static final String GROUP = "CID_" + TOPIC;

    private ApachesProxy() {}
}
