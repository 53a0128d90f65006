package io.apogeemq.remoting.tls;

import io.netty.channel.Channel;

/** The event that tells the handlers of a channel that TLS is in front of them. */
public enum TlsStarted {
    EVENT;

    /** The name of the handler that encrypts. Asking for it by its class would load that. */
    public static final String HANDLER = "tls";

    public static boolean isOn(Channel channel) {
        return channel.pipeline().get(HANDLER) != null;
    }
}
