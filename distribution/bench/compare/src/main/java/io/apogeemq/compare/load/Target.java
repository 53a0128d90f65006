package io.apogeemq.compare.load;

import io.apogeemq.compare.client.Client;
import io.apogeemq.compare.client.Endpoints;
import io.apogeemq.compare.client.Library;
import java.io.Serializable;
import java.time.Duration;
import java.util.List;

/**
 * Where and how a load runs.
 *
 * @param pids the servers whose CPU time counts
 * @param round about how long a round measures
 */
public record Target(Endpoints endpoints, Library library, List<Long> pids, Duration round)
        implements Serializable {
    Client connect(Contents contents) throws Exception {
        return library.connect(endpoints, contents.topics());
    }
}
