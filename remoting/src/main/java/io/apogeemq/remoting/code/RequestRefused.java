package io.apogeemq.remoting.code;

import java.util.Optional;

/** Rejects a request with a response code and an explanation. */
public final class RequestRefused extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final int responseCode;
    private final Reason reason; // null: the code says enough

    /**
     * @param responseCode a constant of {@code ResponseCode}
     */
    public RequestRefused(int responseCode, String remark) {
        this(responseCode, remark, null);
    }

    RequestRefused(int responseCode, String remark, Reason reason) {
        super(remark, null, false, false);
        this.reason = reason;
        this.responseCode = responseCode;
    }

    /** The request has a wrong value. */
    public static RequestRefused invalid(String problem) {
        return new RequestRefused(ResponseCode.INVALID_PARAMETER, problem);
    }

    /** The present state of what the request names forbids it. */
    public static RequestRefused illegalOperation(String problem) {
        return new RequestRefused(ResponseCode.ILLEGAL_OPERATION, problem);
    }

    /** The same request may work here later. */
    public static RequestRefused busy(String problem) {
        return new RequestRefused(ResponseCode.SYSTEM_BUSY, problem);
    }

    /** This server can't serve it now, as for its role, its replicas or its disk. */
    public static RequestRefused unavailable(String problem) {
        return new RequestRefused(ResponseCode.SERVICE_NOT_AVAILABLE, problem);
    }

    /** What another server may act on. */
    public Optional<Reason> reason() {
        return Optional.ofNullable(reason);
    }

    /** The response code. */
    public int responseCode() {
        return responseCode;
    }
}
