/** Users who take all the memory that a broker gives them, beside one who behaves. */
package io.apogeemq.e2e.limits;
