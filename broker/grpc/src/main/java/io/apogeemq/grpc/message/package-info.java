/** Messages in both directions: the checks and properties of those that are sent, and the form of those that are delivered. */
package io.apogeemq.grpc.message;
