/**
 * The users of a broker: a table of the journal, the initial user of the settings, and the accounts of RocketMQ 4's ACL
 * files. {@code UserDirectory} joins them into the rules by which requests are checked.
 *
 * <p>Door: {@link io.apogeemq.broker.access.AccessFeature}, and {@link io.apogeemq.broker.access.UserSources} for what is
 * kept outside the store. The only user of SnakeYAML Engine.
 *
 * <p>Threads: admin threads change and reload; io threads only read the newest snapshot.
 */
package io.apogeemq.broker.access;
