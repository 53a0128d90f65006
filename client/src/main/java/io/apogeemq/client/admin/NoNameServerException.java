package io.apogeemq.client.admin;

/** An operation needs a NameServer, but its client is one of {@link AdminClient#direct}. */
public final class NoNameServerException extends IllegalStateException {
    private static final long serialVersionUID = 1L;

    NoNameServerException() {
        super("this client knows no NameServer; create it with AdminClient.connect");
    }
}
