/**
 * A real NameServer and Broker inside the tests of an application.
 *
 * <p>Doors: {@link io.apogeemq.testkit.EmbeddedBroker} for try-with-resources, and {@link
 * io.apogeemq.testkit.WithEmbeddedBroker} for JUnit. They show JDK types only, because the jar has
 * the servers and their libraries under private names.
 */
package io.apogeemq.testkit;
