/** Tests of the files of topics and groups. */
package io.apogeemq.admin.metadata;
