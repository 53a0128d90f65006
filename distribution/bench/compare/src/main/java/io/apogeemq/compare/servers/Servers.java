package io.apogeemq.compare.servers;

import io.apogeemq.compare.client.Endpoints;
import io.apogeemq.compare.load.Contents;
import java.util.List;
import java.util.concurrent.Callable;

/** The servers of one product in one layout. */
@FunctionalInterface
public interface Servers {
    /** Returns when they are ready for a load. */
    Running start(Site site, Contents contents) throws Exception;

    /**
     * @param description the product, its version and its layout
     * @param pids the processes whose CPU time counts
     * @param isWhole whether all replicas are in sync; a cluster that has lost one does less work
     */
    record Running(
            String description, Endpoints endpoints, List<Long> pids, Callable<Boolean> isWhole) {}
}
