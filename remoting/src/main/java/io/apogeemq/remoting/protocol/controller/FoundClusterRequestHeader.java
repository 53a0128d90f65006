package io.apogeemq.remoting.protocol.controller;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.command.BoundHeader;

/**
 * Header of FOUND_CLUSTER (30431).
 *
 * @param without the one of {@code laterNodes} for which the wait ends; empty ends every wait
 */
public record FoundClusterRequestHeader(@Wire.Sparse String without) implements BoundHeader {}
