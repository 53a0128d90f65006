/** Tests of mapped files. */
package io.apogeemq.store.file;
