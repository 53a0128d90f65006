package io.apogeemq.remoting.server;

/** The server can't listen on a port. */
public final class PortUnavailable extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final int port;

    PortUnavailable(String address, int port, Throwable cause) {
        this(address, port, "listenPort", cause);
    }

    /** @param setting the name of the one that chooses the port */
    public PortUnavailable(String address, int port, String setting, Throwable cause) {
        super(
                "cannot listen on "
                        + address
                        + ":"
                        + port
                        + " ("
                        + cause.getMessage()
                        + "); stop the process that uses the port, or set "
                        + setting
                        + " to another one",
                cause);
        this.port = port;
    }

    /** The port. */
    public int port() {
        return port;
    }
}
