/**
 * What {@code mqadmin explainConsumer} and {@code mqadmin doctor} need and only the broker knows. It
 * reports facts; the tools judge them. Nothing here is on the path of a message: requests and
 * samples run on the admin executor.
 */
package io.apogeemq.broker.lag.inspect;
