/**
 * Says why a consumer group does not progress. {@link io.apogeemq.admin.diagnosis.explain.ConsumerExplainer}
 * is the door, for mqadmin and the console. It gathers the facts about the group once, and runs one
 * small class per check over them.
 */
package io.apogeemq.admin.diagnosis.explain;
