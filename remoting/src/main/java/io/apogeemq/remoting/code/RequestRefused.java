package io.apogeemq.remoting.code;

/** Rejects a request with a response code and an explanation. */
public final class RequestRefused extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final int responseCode;

    /**
     * @param responseCode a constant of {@code ResponseCode}
     */
    public RequestRefused(int responseCode, String remark) {
        super(remark, null, false, false);
        this.responseCode = responseCode;
    }

    /** The request has a wrong value. */
    public static RequestRefused invalid(String problem) {
        return new RequestRefused(ResponseCode.INVALID_PARAMETER, problem);
    }

    /** The response code. */
    public int responseCode() {
        return responseCode;
    }
}
