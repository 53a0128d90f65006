package io.apogeemq.remoting.client;

import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.HeaderFields;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.json.BoundBody;
import io.apogeemq.remoting.json.WireJson;

/** A response that is copied to the heap, so that nobody has to release it. Not for the hot path. */
@SuppressWarnings("ArrayRecordComponent") // responses are never compared
public record Response(int code, String remark, HeaderFields fields, byte[] body) {
    /** Copies a received response, and releases it. */
    public static Response take(RemotingCommand received) {
        try {
            return new Response(
                    received.code(),
                    received.remark(),
                    received.fields().copy(),
                    received.bodyBytes());
        } finally {
            received.release();
        }
    }

    public boolean isSuccess() {
        return code == ResponseCode.SUCCESS;
    }

    /** Throws {@link RequestRefused} with the peer's code and remark, unless this is a success. */
    public Response requireSuccess() {
        if (!isSuccess()) {
            throw new RequestRefused(code, remark);
        }
        return this;
    }

    public <T extends BoundBody> T bodyAs(Class<T> type) {
        return WireJson.read(body, type);
    }

    /** See {@link ResponseCode#isUnsupported}. */
    public boolean isUnsupported() {
        return ResponseCode.isUnsupported(code, remark);
    }
}
