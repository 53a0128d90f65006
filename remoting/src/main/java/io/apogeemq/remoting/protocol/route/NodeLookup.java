package io.apogeemq.remoting.protocol.route;

/** The fields that the name servers of nodes add to lookups and their answers. Other releases ignore them. */
public final class NodeLookup {
    /** True in a request that wants nothing borrowed from another name server. */
    public static final String OWN = "ownOnly";

    /** In the answer to such a request 106: whether that node is no place for more clients. */
    public static final String TROUBLED = "troubled";

    /** There too, followed by a broker name: the epoch of its master, if that is heard. */
    public static final String EPOCH_OF = "epoch.";

    /** True beside a route, or its refusal, from a node that is cut off. Any other answer is better. */
    public static final String CUT_OFF = "cutOff";

    private NodeLookup() {}
}
