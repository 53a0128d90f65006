package io.apogeemq.console.frame;

import io.apogeemq.http.Request;
import io.apogeemq.http.Response;
import io.apogeemq.remoting.access.AuditLog;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes what visitors have changed and read to the audit log. */
record VisitorAudit(AuditLog audit) {
    private static final Logger log = LoggerFactory.getLogger(VisitorAudit.class);

    /** @param subject follows the path in the audit log */
    void logChange(Call call, String subject, int status) {
        Request request = call.request();
        String user = call.visitor().name();
        log.info(
                "console action path={} user={} peer={} done={}",
                request.path(),
                user,
                request.peer(),
                status == 200);
        if (call.visitor().isSignedIn()) {
            audit.noteChange(user, call.address(), request.path() + subject, status);
        }
    }

    /** Brokers see only the console's address, which all visitors with one user share. */
    Response logRead(Call call, String pattern, Response response) {
        if (call.visitor().isSignedIn()) {
            call.topicRead(pattern)
                    .ifPresent(
                            it ->
                                    audit.note(
                                            "read",
                                            call.visitor().name(),
                                            call.address(),
                                            pattern,
                                            it));
        }
        return response;
    }
}
