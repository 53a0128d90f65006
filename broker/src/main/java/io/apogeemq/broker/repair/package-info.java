/**
 * Finds the other copies of the log for {@code store.repair}, and lends this one to them. {@code OtherMembers} and
 * {@code LogLender} outlive the roles of their broker; {@code RepairFeature} belongs to one.
 */
package io.apogeemq.broker.repair;
