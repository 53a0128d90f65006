package io.apogeemq.namesrv.route;

import io.apogeemq.common.error.MqException;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.command.RemotingCommand;
import java.util.function.Function;

/** Parses request bodies; an invalid one is answered as the caller's error and not logged. */
final class BodyReading {
    private BodyReading() {}

    static <T> T read(RemotingCommand request, Function<byte[], T> reader) {
        try {
            return reader.apply(request.bodyBytes());
        } catch (MqException e) {
            throw RequestRefused.invalid("the body can't be read: " + e.getMessage());
        }
    }
}
