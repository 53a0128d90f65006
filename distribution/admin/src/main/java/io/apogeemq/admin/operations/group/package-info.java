/** Changes, resets and deletes groups, and redrives their dead letters. */
package io.apogeemq.admin.operations.group;
