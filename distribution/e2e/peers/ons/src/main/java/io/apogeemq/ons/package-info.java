/** Programs that use Aliyun's client. */
package io.apogeemq.ons;
