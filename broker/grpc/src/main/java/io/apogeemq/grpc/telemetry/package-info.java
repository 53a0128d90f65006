/**
 * The stream that each client keeps open. Over it the client announces itself and gets its settings, and
 * masters reach it: for open transactions, and for the questions of mqadmin.
 */
package io.apogeemq.grpc.telemetry;
