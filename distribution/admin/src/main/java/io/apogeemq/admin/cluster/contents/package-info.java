/** Lists the topics and groups of a cluster, as far as a user may see them. */
package io.apogeemq.admin.cluster.contents;
