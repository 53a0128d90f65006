/** RocketMQ 5's SDKs as witnesses of the gateway. Their programs are in {@code peers}. */
package io.apogeemq.e2e.sdk;
