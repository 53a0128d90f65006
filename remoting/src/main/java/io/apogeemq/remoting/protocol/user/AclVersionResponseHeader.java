package io.apogeemq.remoting.protocol.user;

import io.apogeemq.remoting.command.BoundHeader;

/**
 * Header of the reply to GET_BROKER_CLUSTER_ACL_INFO (52).
 *
 * @param version the data version of the main file, as JSON
 * @param allAclFileVersion those of all files by path, as JSON
 */
public record AclVersionResponseHeader(
        String version,
        String allAclFileVersion,
        String brokerName,
        String brokerAddr,
        String clusterName)
        implements BoundHeader {}
