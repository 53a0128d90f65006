/** Our client's consumers that pop, against real brokers. */
package io.apogeemq.e2e.popping;
