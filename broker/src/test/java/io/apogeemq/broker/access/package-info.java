/** Tests of users, their passwords and the ACL files. */
package io.apogeemq.broker.access;
