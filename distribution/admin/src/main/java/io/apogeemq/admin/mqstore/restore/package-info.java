/** Makes a store from a backup, or all stores of a node. Such a store is like a promoted slave's: its tables may be behind its log, never ahead. */
package io.apogeemq.admin.mqstore.restore;
