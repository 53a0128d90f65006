package io.apogeemq.broker.member;

import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.remoting.client.Caller;
import io.apogeemq.remoting.client.Response;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.RemotingCommand;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletionException;

/**
 * Calls another broker and waits for the response.
 *
 * <p>Threads: any that may wait for the network.
 */
public final class BrokerCalls {
    private final Caller client;
    private final Duration timeout;
    private final Clock clock;

    /** The other server runs, and does not accept this broker's credentials. */
    public static final class Denied extends IOException {
        private static final long serialVersionUID = 1L;

        private Denied(String message) {
            super(message);
        }
    }

    public BrokerCalls(Caller client, Duration timeout, Clock clock) {
        this.clock = clock;
        this.client = client;
        this.timeout = timeout;
    }

    /**
     * @throws IOException also if this broker lacks the permission: that must not pass for the answer
     *     that the other one has no such record, table or member
     */
    public Response call(String address, RemotingCommand request) throws IOException {
        Response response = await(address, request);
        boolean isUnknownThere =
                request.code() >= RequestCode.VERIFY_STORE // the first of our own requests
                        && response.isUnsupported();
        if (response.code() == ResponseCode.NO_PERMISSION && !isUnknownThere) {
            throw new Denied(
                    "server '"
                            + address
                            + "' refuses this broker, check innerClientAuthenticationCredentials of both: "
                            + response.remark());
        }
        return response;
    }

    private Response await(String address, RemotingCommand request) throws IOException {
        try {
            return clock.await(client.ask(address, request, timeout), timeout.multipliedBy(2));
        } catch (CompletionException e) {
            throw new IOException(
                    "no answer from broker '" + address + "': " + e.getCause().getMessage(), e);
        }
    }

    /**
     * The body of the response to a request without fields.
     *
     * @throws IOException if the broker refuses
     */
    public byte[] body(String address, int requestCode) throws IOException {
        return body(address, requestCode, new byte[0]);
    }

    /** The same for a request with a body. */
    public byte[] body(String address, int requestCode, byte[] sent) throws IOException {
        Response response = call(address, RemotingCommand.request(requestCode, sent));
        if (!response.isSuccess()) {
            throw new IOException(
                    "broker '"
                            + address
                            + "' refuses request '"
                            + requestCode
                            + "': "
                            + response.remark());
        }
        return response.body();
    }
}
