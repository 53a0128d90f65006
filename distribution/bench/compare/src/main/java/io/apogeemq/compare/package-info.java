/**
 * The program that compares ApogeeMQ with a rival. {@code Scenarios} says what is compared, and
 * {@link io.apogeemq.compare.method.Method} says how. Nothing of it is in the distribution.
 */
package io.apogeemq.compare;
