/**
 * Requests that only ApogeeMQ has, by which topics and brokers grow and shrink. Start with {@link
 * io.apogeemq.remoting.protocol.growth.GrowthPlan}.
 */
package io.apogeemq.remoting.protocol.growth;
