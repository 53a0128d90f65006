/**
 * Requests about users and their rules: RocketMQ 5's (3001 to 3010), RocketMQ 4's (50 to 54), and ours. Start with {@link
 * io.apogeemq.remoting.protocol.user.UserInfo}. An empty text stands for an absent one.
 *
 * <p>Source: wire spec, requests-admin, "Access control".
 */
package io.apogeemq.remoting.protocol.user;
