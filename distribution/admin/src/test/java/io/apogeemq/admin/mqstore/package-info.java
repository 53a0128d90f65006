/** Tests of mqstore. */
package io.apogeemq.admin.mqstore;
