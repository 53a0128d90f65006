/**
 * Requests for jobs that copy ranges of queues, which only ApogeeMQ has. Start with {@link
 * io.apogeemq.remoting.protocol.copyjob.CopyOrder}.
 */
package io.apogeemq.remoting.protocol.copyjob;
