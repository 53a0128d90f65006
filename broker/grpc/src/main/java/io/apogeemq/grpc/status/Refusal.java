package io.apogeemq.grpc.status;

import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.Status;

/**
 * Ends a call with a code of the protocol and a text that says what to do. Without a stack trace,
 * since clients can cause it at will.
 */
public class Refusal extends RuntimeException {
    private static final long serialVersionUID = 1L;
    private static final int MAX_QUOTED_CHARS = 160;

    private final Code code;

    public Refusal(Code code, String text) {
        super(text, null, false, false);
        this.code = code;
    }

    /** Text from a client in quotes, shortened if it is long. */
    public static String quoted(String text) {
        return text.length() <= MAX_QUOTED_CHARS
                ? '\'' + text + '\''
                : '\'' + text.substring(0, MAX_QUOTED_CHARS) + "...'";
    }

    public Code code() {
        return code;
    }

    /** Whether the client's credentials or rights are the reason. */
    public boolean isAboutAccess() {
        return code == Code.UNAUTHORIZED || code == Code.FORBIDDEN;
    }

    /** Whether the same request may succeed later, with nothing changed. */
    public boolean mayPass() {
        return code == Code.TOO_MANY_REQUESTS
                || code == Code.REQUEST_TIMEOUT
                || (code.getNumber() >= Code.INTERNAL_ERROR_VALUE && code != Code.NOT_IMPLEMENTED);
    }

    public Status status() {
        return Status.newBuilder().setCode(code).setMessage(getMessage()).build();
    }

    /** The nearest status of gRPC itself, for a stream that has to end. */
    public io.grpc.Status transportStatus() {
        io.grpc.Status nearest =
                switch (code.getNumber() / 100) {
                    case 400 -> io.grpc.Status.INVALID_ARGUMENT;
                    case 401 -> io.grpc.Status.UNAUTHENTICATED;
                    case 403 -> io.grpc.Status.PERMISSION_DENIED;
                    case 404 -> io.grpc.Status.NOT_FOUND;
                    case 408 -> io.grpc.Status.DEADLINE_EXCEEDED;
                    case 413, 429, 431 -> io.grpc.Status.RESOURCE_EXHAUSTED;
                    case 501 -> io.grpc.Status.UNIMPLEMENTED;
                    default -> io.grpc.Status.UNAVAILABLE;
                };
        return nearest.withDescription(code.name() + ": " + getMessage());
    }
}
