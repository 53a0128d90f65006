package io.apogeemq.broker.query;

import io.apogeemq.broker.feature.FeatureHost;
import io.apogeemq.common.message.RecordLayout;
import io.apogeemq.common.message.SysFlag;
import io.apogeemq.remoting.client.HostAndPort;
import io.apogeemq.store.append.HostAddress;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/**
 * Shows records to Apache's tools as if they had been stored at the present address. Those tools connect to the store
 * host to open an offset id, and compare it with the master's address to tell whether a group has consumed the message.
 * Both fail after a failover or a change of the address. Our tools find the broker by the stored host.
 */
public final class PresentHost {

    private PresentHost() {}

    /** Copies whole records, with another store host. */
    public static byte[] in(List<ByteBuffer> records, HostAddress host) {
        var out = new ByteArrayOutputStream();
        for (ByteBuffer log : records) {
            for (int at = 0; at < log.limit(); at += log.getInt(at)) {
                int sysFlag = log.getInt(at + RecordLayout.SYS_FLAG);
                int before = RecordLayout.storeHost(RecordLayout.bornHostBytes(sysFlag));
                int behind = before + RecordLayout.storeHostBytes(sysFlag);
                int rest = log.getInt(at) - behind;
                byte[] record = new byte[before + host.byteCount() + rest];
                log.get(at, record, 0, before);
                log.get(at + behind, record, host.copyTo(record, before), rest);
                ByteBuffer.wrap(record)
                        .putInt(RecordLayout.TOTAL_SIZE, record.length)
                        .putInt(
                                RecordLayout.SYS_FLAG,
                                (sysFlag & ~SysFlag.STORE_HOST_V6)
                                        | (host.isIpv6() ? SysFlag.STORE_HOST_V6 : 0));
                out.writeBytes(record);
            }
        }
        return out.toByteArray();
    }

    /** The master's address, or this broker's while it has no master. It may wait for DNS. */
    static HostAddress of(FeatureHost host, Optional<String> followed) {
        return followed.map(HostAndPort::socketOf)
                .filter(it -> !it.isUnresolved())
                .map(HostAddress::of)
                .orElseGet(host.identity()::storeHost);
    }
}
