/** How mqadmin and the console show a stored message and its trace. */
package io.apogeemq.admin.output.message;
