/** Changes users, and finds who still depends on their old passwords or rights. */
package io.apogeemq.admin.operations.user;
