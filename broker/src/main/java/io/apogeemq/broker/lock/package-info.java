/** Queue locks of orderly consumers that outlive an elected master. */
package io.apogeemq.broker.lock;
