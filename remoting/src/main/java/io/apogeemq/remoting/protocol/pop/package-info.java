/**
 * Headers and bodies of POP consumption, in which the broker leases single messages to any member of a
 * group. Start with {@link io.apogeemq.remoting.protocol.pop.PopMessageRequestHeader}; {@link
 * io.apogeemq.remoting.protocol.pop.PoppedMessage} reads the answer.
 */
package io.apogeemq.remoting.protocol.pop;
