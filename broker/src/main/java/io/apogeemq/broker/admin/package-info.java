/**
 * Requests of operators and tools: state, settings, connections, consumer progress, and requests
 * relayed to clients. One small class per subject.
 *
 * <p>Door: {@code BrokerAdminFeature} and {@code GroupAdminFeature}, which list the requests.
 *
 * <p>Threads: the admin executor; methods may block on the disk, never on another broker.
 */
package io.apogeemq.broker.admin;
