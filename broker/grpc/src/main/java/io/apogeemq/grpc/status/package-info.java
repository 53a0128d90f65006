/** What clients are told: the codes and texts of refusals, also of those that come from a broker. */
package io.apogeemq.grpc.status;
