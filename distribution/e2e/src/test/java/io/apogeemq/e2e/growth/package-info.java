/** Clusters of real processes that grow and shrink under the traffic of Apache's clients. */
package io.apogeemq.e2e.growth;
