/** QueryRoute and QueryAssignment: the queues of a topic, all behind the endpoints that the client dialled. */
package io.apogeemq.grpc.route;
