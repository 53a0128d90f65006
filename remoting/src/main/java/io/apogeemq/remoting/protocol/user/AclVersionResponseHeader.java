package io.apogeemq.remoting.protocol.user;

import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.HeaderFields;
import io.apogeemq.remoting.command.HeaderWriter;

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
        implements CommandHeader {

    public static AclVersionResponseHeader read(HeaderFields in) {
        return new AclVersionResponseHeader(
                in.requireString("version"),
                in.requireString("allAclFileVersion"),
                in.requireString("brokerName"),
                in.requireString("brokerAddr"),
                in.requireString("clusterName"));
    }

    @Override
    public void write(HeaderWriter out) {
        out.put("version", version);
        out.put("allAclFileVersion", allAclFileVersion);
        out.put("brokerName", brokerName);
        out.put("brokerAddr", brokerAddr);
        out.put("clusterName", clusterName);
    }
}
