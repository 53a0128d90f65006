package io.apogeemq.broker.config;

import static java.util.Objects.requireNonNull;

import io.apogeemq.common.config.ConfigException;
import io.apogeemq.common.config.ConfigProblem;
import io.apogeemq.common.config.ConfigValues;
import io.apogeemq.remoting.client.HostNames;
import io.apogeemq.store.append.HostAddress;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;

/**
 * The identity of a broker: its names and advertised addresses.
 *
 * @param brokerName name of the master and its slaves together
 * @param brokerId 0 for the master
 * @param ip address for clients
 * @param port port to listen on for clients
 * @param haIp address for slaves
 * @param haPort port for slaves
 * @param advertisedPort port that clients connect to
 */
public record BrokerIdentity(
        String clusterName,
        String brokerName,
        long brokerId,
        String ip,
        int port,
        String haIp,
        int haPort,
        int advertisedPort) {

    public BrokerIdentity {
        requireNonNull(clusterName, "clusterName");
        requireNonNull(brokerName, "brokerName");
        requireNonNull(ip, "ip");
        requireNonNull(haIp, "haIp");
    }

    /** A broker that advertises the port on which it listens. */
    public BrokerIdentity(
            String clusterName,
            String brokerName,
            long brokerId,
            String ip,
            int port,
            String haIp,
            int haPort) {
        this(clusterName, brokerName, brokerId, ip, port, haIp, haPort, port);
    }

    /**
     * The address stored in records and message ids.
     *
     * @throws ConfigException if the configured name can't be resolved
     */
    public InetAddress inetAddress() {
        HostNames.OF_PROCESS.keep(ip); // each new role asks
        return lookUp(ip, "start");
    }

    static InetAddress lookUp(String ip, String source) {
        try {
            return HostNames.OF_PROCESS.lookUp(ip);
        } catch (UnknownHostException e) {
            throw new ConfigException(
                    List.of(
                            new ConfigProblem(
                                    "brokerIP1",
                                    ip,
                                    source,
                                    "is '" + ip + "', which cannot be looked up; use an address")));
        }
    }

    /** That address with the port, as records have it. */
    public HostAddress storeHost() {
        return HostAddress.of(inetAddress().getAddress(), advertisedPort);
    }

    /** {@code ip:port} for clients. */
    public String address() {
        return ip + ':' + advertisedPort;
    }

    /** {@code ip:port} for slaves. */
    public String haAddress() {
        return haIp + ':' + haPort;
    }

    /** A copy with another id, after a change of the role. */
    public BrokerIdentity withId(long newId) {
        return new BrokerIdentity(
                clusterName, brokerName, newId, ip, port, haIp, haPort, advertisedPort);
    }

    /** A copy with the actual port, if the configured one was 0. */
    public BrokerIdentity withPort(int newPort) {
        int newHaPort = haPort == port + 1 ? newPort + 1 : haPort;
        return new BrokerIdentity(
                clusterName,
                brokerName,
                brokerId,
                ip,
                newPort,
                haIp,
                newHaPort,
                advertisedPort == port ? newPort : advertisedPort);
    }

    /** A copy that advertises the address of these settings, and listens where it did. */
    public BrokerIdentity advertising(ConfigValues values) {
        String newIp = values.text(BrokerConfigKeys.BROKER_IP1);
        int advertised = values.intOf(BrokerConfigKeys.ADVERTISED_PORT);
        int newPort = advertised == 0 ? values.intOf(BrokerConfigKeys.LISTEN_PORT) : advertised;
        return new BrokerIdentity(
                clusterName,
                brokerName,
                brokerId,
                newIp.isEmpty() ? HostAddresses.advertised() : newIp,
                port,
                haIp,
                haPort,
                newPort == 0 ? port : newPort);
    }
}
