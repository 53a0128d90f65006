/**
 * Request and response codes of the protocol, with their names for logs, and the exception that
 * refuses a request with a code.
 *
 * <p>Doors: {@link io.apogeemq.remoting.code.RequestCode} and {@link
 * io.apogeemq.remoting.code.ResponseCode}. Source: wire spec, page "codes".
 */
package io.apogeemq.remoting.code;
