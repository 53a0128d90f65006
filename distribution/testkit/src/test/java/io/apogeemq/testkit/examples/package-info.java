/** The programs that the guide shows. */
package io.apogeemq.testkit.examples;
