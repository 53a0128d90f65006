/**
 * Configures logging: rolling files in {@code logs/} for servers, standard error for tools. Done in
 * code, because parsing an XML configuration would take a tenth of a server's start time. A custom
 * logback file replaces it.
 *
 * <p>Entry point: {@link io.apogeemq.logging.LogFiles}, found by logback through {@code
 * ServiceLoader}.
 */
package io.apogeemq.logging;
