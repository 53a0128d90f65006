/**
 * The features that nearly all others build on, as one argument: {@link io.apogeemq.broker.core.Core}.
 */
package io.apogeemq.broker.core;
