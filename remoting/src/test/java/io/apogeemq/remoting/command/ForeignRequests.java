package io.apogeemq.remoting.command;

import io.netty.buffer.Unpooled;
import java.util.Map;

/** Requests as the clients of other languages, and 5.0.0 of Java, send them. */
public final class ForeignRequests {
    private ForeignRequests() {}

    public static RemotingCommand from(LanguageCode language, int code, CommandHeader header) {
        return from(language, code, header, new byte[0]);
    }

    public static RemotingCommand from(
            LanguageCode language, int code, CommandHeader header, byte[] body) {
        int version =
                Map.of(LanguageCode.CPP, 63, LanguageCode.JAVA, 413).getOrDefault(language, 317);
        return new RemotingCommand(
                code,
                0,
                version,
                language,
                0,
                null,
                header,
                Unpooled.wrappedBuffer(body),
                SerializeType.JSON);
    }
}
