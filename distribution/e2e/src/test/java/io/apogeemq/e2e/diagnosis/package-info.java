/** The findings of {@code doctor} and {@code explainConsumer}, each on a setup that is really broken. */
package io.apogeemq.e2e.diagnosis;
