/** How two sides are compared: warm-up, rounds, ratios and doubts. It knows no broker. */
package io.apogeemq.compare.method;
