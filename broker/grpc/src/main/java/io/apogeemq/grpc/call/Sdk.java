package io.apogeemq.grpc.call;

import com.google.protobuf.MessageLite;
import java.util.Locale;

/** The SDKs that need different answers, as the header {@code x-mq-language} tells them apart. */
public enum Sdk {
    /** Takes responses of any size. Its start fails if its settings are refused. */
    JAVA,
    GO,
    /** Node.js, C# and Rust, which end a call at a response above {@link #USUAL_RESPONSE_BYTES}. */
    LIMITED,
    OTHER;

    /** gRPC's default limit. It applies to each response of a stream, with all its fields. */
    public static final int USUAL_RESPONSE_BYTES = 4 * 1024 * 1024;

    /** @param language null if the header is missing */
    static Sdk of(String language) {
        return switch (language == null ? "" : language.toUpperCase(Locale.ROOT)) {
            case "JAVA" -> JAVA;
            case "GOLANG", "GO" -> GO;
            // Node's SDK says HTTP.
            case "HTTP", "NODE_JS", "NODEJS", "DOTNET", "DOT_NET", "RUST" -> LIMITED;
            default -> OTHER;
        };
    }

    /** Whether it certainly can't read this response. */
    public boolean rejects(MessageLite response) {
        return this == LIMITED && mayReject(response);
    }

    /** Whether it is not known to read a response of this size. */
    public boolean mayReject(MessageLite response) {
        return this != JAVA && response.getSerializedSize() > USUAL_RESPONSE_BYTES;
    }

    /** Whether it reads the compressed bodies of remoting producers. */
    public boolean unpacks() {
        return this == JAVA || this == GO;
    }
}
