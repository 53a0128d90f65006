/** Real processes, and RocketMQ's client, while masters, networks, disks and controllers fail. */
package io.apogeemq.e2e.failover;
