/** What both mqadmin and the console do with servers. It knows neither command lines nor pages. */
package io.apogeemq.admin.operation;
