/** Tests of setting up a cluster. */
package io.apogeemq.admin.setup;
