/** Places, changes and deletes topics, and says beforehand what a deletion would lose. */
package io.apogeemq.admin.operations.topic;
