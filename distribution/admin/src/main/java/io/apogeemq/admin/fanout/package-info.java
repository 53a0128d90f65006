/** Questions several servers at once, for {@code doctor}, {@code explainConsumer} and the console. */
package io.apogeemq.admin.fanout;
