/**
 * What every feature is built on. A feature is one class in its own package: its constructor builds
 * the package's parts, and declares their requests, tables and periodic work.
 *
 * <p>Door: {@link io.apogeemq.broker.feature.FeatureHost}. It knows no feature: those that need
 * each other meet in their constructors.
 */
package io.apogeemq.broker.feature;
