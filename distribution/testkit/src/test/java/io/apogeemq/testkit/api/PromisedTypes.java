package io.apogeemq.testkit.api;

import io.apogeemq.client.connection.ClientBuilder;
import io.apogeemq.client.connection.ClientConnections;
import io.apogeemq.client.connection.Registration;
import io.apogeemq.client.producer.TraceWriter;
import io.apogeemq.client.rebalance.AllocationStrategy;
import io.apogeemq.common.access.Credentials;
import io.apogeemq.common.error.ErrorCategory;
import io.apogeemq.common.error.MqException;
import io.apogeemq.common.group.ConsumeFrom;
import io.apogeemq.common.group.MessageModel;
import io.apogeemq.common.message.CompressionType;
import io.apogeemq.common.message.Message;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.message.MessageProperties;
import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.remoting.protocol.lite.OffsetOption;
import io.apogeemq.remoting.tls.ClientTls;
import io.apogeemq.remoting.tls.KeyFiles;
import io.apogeemq.testkit.EmbeddedBroker;
import io.apogeemq.testkit.WithEmbeddedBroker;
import java.io.File;
import java.lang.reflect.Modifier;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** The types that "Artifacts" in docs/reference/clients.md promises, and those that a program needs to call them. */
final class PromisedTypes {
    private static final String CLIENT_SOURCES = "../../client/src/main/java/io/apogeemq/client";
    private static final List<String> CLIENT_PACKAGES =
            List.of("producer", "consumer", "idempotent", "telemetry", "error");
    private static final List<Class<?>> OTHERS =
            List.of(
                    AllocationStrategy.class,
                    ClientBuilder.class,
                    ClientConnections.class,
                    ClientTls.class,
                    CompressionType.class,
                    ConsumeFrom.class,
                    Credentials.class,
                    EmbeddedBroker.class,
                    ErrorCategory.class,
                    KeyFiles.class,
                    Message.class,
                    MessageExt.class,
                    MessageModel.class,
                    MessageProperties.class,
                    MessageQueue.class,
                    MqException.class,
                    OffsetOption.class,
                    Registration.class,
                    WithEmbeddedBroker.class);

    private PromisedTypes() {}

    static Set<Class<?>> all() throws ClassNotFoundException {
        Set<Class<?>> types = new HashSet<>();
        OTHERS.forEach(type -> addIfPublic(type, types));
        for (String name : CLIENT_PACKAGES) {
            for (String file : new File(CLIENT_SOURCES, name).list()) {
                if (file.matches("[A-Z]\\w*\\.java")) {
                    addIfPublic(
                            ApiSignatures.load("client." + name + "." + file.replace(".java", "")),
                            types);
                }
            }
        }
        types.remove(TraceWriter.class); // public only for the consumers
        return types;
    }

    private static void addIfPublic(Class<?> type, Set<Class<?>> types) {
        if (Modifier.isPublic(type.getModifiers())) {
            types.add(type);
            List.of(type.getDeclaredClasses()).forEach(nested -> addIfPublic(nested, types));
        }
    }
}
