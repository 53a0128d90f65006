/** A gRPC server that does as little as the SDK allows, to show what the protocol alone costs. */
package io.apogeemq.compare.floor;
