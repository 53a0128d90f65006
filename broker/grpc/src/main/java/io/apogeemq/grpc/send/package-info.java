/** What producers do: SendMessage, EndTransaction and RecallMessage. */
package io.apogeemq.grpc.send;
