package io.apogeemq.console.frame;

import io.apogeemq.admin.cluster.Asked;
import io.apogeemq.admin.operations.group.GroupConflict;
import io.apogeemq.client.admin.NotFoundException;
import io.apogeemq.client.error.BrokerRefusedException;
import io.apogeemq.common.error.MqException;
import io.apogeemq.http.HttpError;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Why a request failed, with its HTTP status. */
public record Problem(int status, String detail) {
    private static final Logger log = LoggerFactory.getLogger(Problem.class);

    /** Logs what was not expected, and keeps its text from the visitor. */
    static Problem of(RuntimeException failure) {
        int status = status(failure);
        if (status == 500) {
            log.error("a request to the console failed", failure);
            return new Problem(status, "the console failed; its log has the cause");
        }
        return new Problem(status, failure.getMessage());
    }

    /** The key of its headline. */
    public String titleKey() {
        return switch (status) {
            case 403, 404, 500, 501 -> "problem." + status;
            default -> status < 500 ? "problem.400" : "problem.503";
        };
    }

    /** Whether the same request may work in a moment. */
    public boolean mayPass() {
        return status > 501 || status == 404;
    }

    HttpError toError() {
        return new HttpError(status, detail);
    }

    /** The HTTP status of a failure. */
    public static int status(RuntimeException failure) {
        if (failure instanceof HttpError error) {
            return error.status();
        }
        if (failure instanceof NotFoundException) {
            return 404;
        }
        if (Asked.isDenial(failure)) {
            return 403;
        }
        if (failure instanceof BrokerRefusedException refused && refused.isUnsupported()) {
            return 501;
        }

        if (failure instanceof MqException known) {
            return switch (known.category()) {
                case CALLER -> known instanceof GroupConflict ? 409 : 400;
                case BUSY -> 503;
                case FAULT -> 502;
            };
        }
        return 500;
    }
}
