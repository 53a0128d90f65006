/** Clients as members of groups: their registration at masters, their subscriptions, and the settings of their group. */
package io.apogeemq.grpc.group;
