/** Keeps the memory budget in step with the broker's stored tables. */
package io.apogeemq.broker.budget;
