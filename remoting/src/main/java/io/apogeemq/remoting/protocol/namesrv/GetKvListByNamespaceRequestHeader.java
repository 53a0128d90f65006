package io.apogeemq.remoting.protocol.namesrv;

import io.apogeemq.remoting.command.BoundHeader;

/**
 * Header of GET_KVLIST_BY_NAMESPACE (219).
 *
 * <p>Source: wire spec, requests-namesrv, section 13.
 */
public record GetKvListByNamespaceRequestHeader(String namespace) implements BoundHeader {}
