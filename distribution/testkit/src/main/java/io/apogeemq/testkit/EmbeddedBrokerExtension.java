package io.apogeemq.testkit;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionConfigurationException;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ExtensionContext.Store;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.jupiter.api.extension.TestInstanceFactoryContext;
import org.junit.jupiter.api.extension.TestInstancePreConstructCallback;
import org.junit.platform.commons.support.AnnotationSupport;

/**
 * Does what {@link WithEmbeddedBroker} says. Uses only what JUnit 5.9 to 6 have in common.
 *
 * <p>Threads: JUnit's; brokers start under the lock of the root context.
 */
final class EmbeddedBrokerExtension
        implements BeforeAllCallback, TestInstancePreConstructCallback, ParameterResolver {
    private static final Namespace NAMESPACE = Namespace.create(EmbeddedBrokerExtension.class);

    /** A broker, and what JUnit runs after all callbacks of the context that stores it. */
    @SuppressWarnings("deprecation") // before 5.13, JUnit closes nothing but a CloseableResource
    private record Lease(EmbeddedBroker broker, Runnable end)
            implements Store.CloseableResource, AutoCloseable {
        @Override
        public void close() {
            end.run();
        }
    }

    @Override
    public void beforeAll(ExtensionContext context) {
        brokerOf(context);
    }

    /** A class with one instance for all tests gets it, and its Spring context, before beforeAll. */
    @Override
    public void preConstructTestInstance(
            TestInstanceFactoryContext factory, ExtensionContext context) {
        brokerOf(context);
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        return parameter.getParameter().getType() == EmbeddedBroker.class;
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        return brokerOf(context);
    }

    /** The broker of the nearest annotated class; starts it if need be. */
    private static EmbeddedBroker brokerOf(ExtensionContext context) {
        Optional<WithEmbeddedBroker> wanted =
                AnnotationSupport.findAnnotation(context.getElement(), WithEmbeddedBroker.class);
        if (wanted.isEmpty()) {
            return brokerOf(context.getParent().orElseThrow());
        }
        synchronized (context.getRoot()) {
            Store store = context.getStore(NAMESPACE);
            Lease lease = store.get(context.getUniqueId(), Lease.class);
            if (lease == null) {
                lease = lease(wanted.get(), context);
                store.put(context.getUniqueId(), lease);
            }
            return lease.broker();
        }
    }

    private static Lease lease(WithEmbeddedBroker wanted, ExtensionContext context) {
        ExtensionContext owner = wanted.shared() ? context.getRoot() : context;
        Object key = List.of(owner.getUniqueId(), Set.copyOf(List.of(wanted.settings())));
        Lease running = owner.getStore(NAMESPACE).get(key, Lease.class);
        if (running == null) {
            EmbeddedBroker started = start(wanted.settings());
            running = new Lease(started, started::close);
            owner.getStore(NAMESPACE).put(key, running);
        }
        EmbeddedBroker broker = running.broker();
        List.of(wanted.topics()).forEach(broker::createTopic);
        List.of(wanted.groups()).forEach(broker::createGroup);
        List.of(wanted.apply()).forEach(file -> broker.apply(Path.of(file)));
        return new Lease(broker, publish(broker.nameServerAddress(), wanted.addressProperties()));
    }

    private static EmbeddedBroker start(String[] settings) {
        EmbeddedBroker.Builder builder = EmbeddedBroker.builder();
        for (String setting : settings) {
            int equals = setting.indexOf('=');
            if (equals <= 0) {
                throw new ExtensionConfigurationException(
                        "setting '" + setting + "' of @WithEmbeddedBroker must be key=value");
            }
            builder.setting(setting.substring(0, equals).trim(), setting.substring(equals + 1));
        }
        return builder.start();
    }

    /** Sets system properties; the result restores them. */
    private static Runnable publish(String address, String[] properties) {
        Map<String, Optional<String>> before = new HashMap<>();
        for (String name : properties) {
            before.putIfAbsent(name, Optional.ofNullable(System.setProperty(name, address)));
        }
        return () ->
                before.forEach(
                        (name, value) ->
                                value.ifPresentOrElse(
                                        old -> System.setProperty(name, old),
                                        () -> System.clearProperty(name)));
    }
}
