package io.apogeemq.client.connection;

/** Marks our meters and tracers. They must fail no message, even if an application adds them as interceptors. */
public interface TelemetryAdapter {}
