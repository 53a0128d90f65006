/** Tests of the calculation of lag. */
package io.apogeemq.broker.lag;
