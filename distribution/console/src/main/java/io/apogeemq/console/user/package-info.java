/** The users of the brokers, their rules, and what these say about a request. */
package io.apogeemq.console.user;
