package io.apogeemq.broker.access;

import io.apogeemq.remoting.json.JsonBody;
import io.apogeemq.remoting.server.Reply;
import java.util.List;
import java.util.Optional;

/** Successful answers in the forms that RocketMQ's tools expect. */
final class Answers {
    private Answers() {}

    /** What is not found is a success without a body. */
    static void found(Reply reply, Optional<? extends JsonBody> body) {
        body.ifPresentOrElse(reply::succeedWith, reply::succeed);
    }

    static void list(Reply reply, List<? extends JsonBody> elements) {
        reply.succeedWith(
                out -> {
                    out.beginArray();
                    elements.forEach(out::value);
                    out.endArray();
                });
    }
}
