package io.apogeemq.client.admin;

import io.apogeemq.client.connection.ClientConnections;
import io.apogeemq.client.connection.Durations;
import io.apogeemq.client.connection.NameServers;
import io.apogeemq.client.error.BrokerRefusedException;
import io.apogeemq.client.error.ClientException;
import io.apogeemq.client.error.TimedOutException;
import io.apogeemq.common.error.MqException;
import io.apogeemq.remoting.code.Remarks;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Sends requests to servers and waits for responses. Refusals, timeouts and connection failures
 * become typed errors that name the request and the server.
 *
 * <p>Threads: safe for any thread but io threads.
 */
final class AdminCalls {
    /** Exceeds the timeout of the call itself, which normally applies first. */
    private static final long SLACK_MILLIS = 2_000;

    private static final byte[] NO_BODY = {};

    private final ClientConnections connections;
    private final Duration timeout;
    private final boolean hasNameServers;
    private final Optional<Retries> retries;

    AdminCalls(ClientConnections connections, Duration timeout) {
        this(connections, timeout, true);
    }

    AdminCalls(ClientConnections connections, Duration timeout, boolean hasNameServers) {
        this(connections, timeout, hasNameServers, Optional.empty());
    }

    private AdminCalls(
            ClientConnections connections,
            Duration timeout,
            boolean hasNameServers,
            Optional<Retries> retries) {
        this.retries = retries;
        this.hasNameServers = hasNameServers;
        this.connections = connections;
        this.timeout = Durations.bounded(timeout);
    }

    AdminCalls withTimeout(Duration other) {
        return new AdminCalls(connections, other, hasNameServers, retries);
    }

    AdminCalls with(Retries other) {
        return new AdminCalls(connections, timeout, hasNameServers, Optional.of(other));
    }

    Optional<Retries> retries() {
        return retries;
    }

    /** Addresses of all NameServers, for error messages. */
    String nameServers() {
        return requireNameServers().addresses();
    }

    List<String> nameServerList() {
        return requireNameServers().addressList();
    }

    private NameServers requireNameServers() {
        if (!hasNameServers) {
            throw new NoNameServerException();
        }
        return connections.nameServers();
    }

    /**
     * Sends a request to one server.
     *
     * @param what description of the request for errors, as in {@code deletion of topic 'T'}
     * @throws BrokerRefusedException if the server refuses
     * @throws ServerUnreachableException if there is no response
     */
    Answer ask(String what, String address, int code, CommandHeader header, byte[] body) {
        return repeating(
                what,
                address,
                code,
                to ->
                        accepted(
                                what,
                                to,
                                answer(what, to, RemotingCommand.request(code, header, body))));
    }

    Answer ask(String what, String address, int code, CommandHeader header) {
        return ask(what, address, code, header, NO_BODY);
    }

    /** For a request that has only a body. */
    Answer ask(String what, String address, int code, byte[] body) {
        return ask(what, address, code, CommandHeader.EMPTY, body);
    }

    /** For a request that has only its code. */
    Answer ask(String what, String address, int code) {
        return ask(what, address, code, CommandHeader.EMPTY);
    }

    /**
     * Like {@link #ask}; empty if the requested object doesn't exist. Older requests have no
     * response code for that, only a text.
     */
    Optional<Answer> find(String what, String address, int code, CommandHeader header) {
        return unless(
                it ->
                        it.code() != ResponseCode.NO_PERMISSION
                                && Remarks.isNotFound(it.getMessage()),
                () -> ask(what, address, code, header));
    }

    /** Like {@link #ask}; empty if the server does not know the request. */
    Optional<Answer> askIfSupported(String what, String address, int code, CommandHeader header) {
        return ifSupported(() -> ask(what, address, code, header));
    }

    /** Like {@link #ask}, but also returns refusals. The caller releases the detached response. */
    RemotingCommand answer(String what, String address, RemotingCommand request) {
        CompletableFuture<RemotingCommand> response;
        try {
            response = connections.call(address, request, timeout);
        } catch (IllegalArgumentException e) { // no host:port
            request.release();
            throw new ServerUnreachableException(what, address, e);
        }
        return await(what, address, response);
    }

    /** Asks one NameServer after another until one responds successfully. */
    Answer askNameServers(String what, int code, CommandHeader header) {
        Supplier<RemotingCommand> request = () -> RemotingCommand.request(code, header);
        return repeating(
                what,
                nameServers(),
                code,
                all -> accepted(what, all, await(what, all, requireNameServers().call(request))));
    }

    private Answer repeating(
            String what, String address, int code, Function<String, Answer> request) {
        return retries.isPresent()
                ? retries.get().ask(what, address, code, request)
                : request.apply(address);
    }

    /** Sends a request to every NameServer; tries all before throwing the first error. */
    void tellNameServers(String what, int code, CommandHeader header) {
        List<String> addresses = nameServerList();
        ClientException first = null;
        for (String address : addresses) {
            try {
                ask(what, address, code, header);
            } catch (ClientException e) {
                if (first == null) {
                    first = e;
                } else {
                    first.addSuppressed(e);
                }
            }
        }
        if (first != null) {
            throw first;
        }
    }

    /** The result of a call; empty if the server does not know the request. */
    static <T> Optional<T> ifSupported(Supplier<T> call) {
        return unless(BrokerRefusedException::isUnsupported, call);
    }

    /** The result of a call; empty if the server refuses it with {@code code}. */
    static <T> Optional<T> unless(int code, Supplier<T> call) {
        return unless(refusal -> refusal.code() == code, call);
    }

    private static <T> Optional<T> unless(
            Predicate<BrokerRefusedException> isExpected, Supplier<T> call) {
        try {
            return Optional.of(call.get());
        } catch (BrokerRefusedException e) {
            if (isExpected.test(e)) {
                return Optional.empty();
            }
            throw e;
        }
    }

    private RemotingCommand await(
            String what, String address, CompletableFuture<RemotingCommand> response) {
        long timeoutMillis =
                timeout.toMillis() * connections.nameServers().addressList().size() + SLACK_MILLIS;
        try {
            return response.get(timeoutMillis, TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof MqException known) {
                throw known;
            }
            throw new ServerUnreachableException(what, address, e.getCause());
        } catch (TimeoutException e) {
            throw new TimedOutException(what, timeoutMillis, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new TimedOutException(what + " was interrupted and", timeoutMillis, e);
        }
    }

    private static Answer accepted(String what, String address, RemotingCommand response) {
        try {
            if (response.code() != ResponseCode.SUCCESS) {
                throw new BrokerRefusedException(what, address, response.code(), response.remark());
            }
            String remark = response.remark() == null ? "" : response.remark();
            return new Answer(response.fields(), response.bodyBytes(), remark);
        } finally {
            response.release();
        }
    }
}
