package io.apogeemq.server;

import io.apogeemq.broker.config.BrokerConfigKeys;
import io.apogeemq.broker.config.GrpcKeys;
import io.apogeemq.common.config.ConfigKey;
import io.apogeemq.common.config.ConfigSchema;
import io.apogeemq.remoting.access.AccessKeys;
import io.apogeemq.remoting.server.ExporterKeys;
import io.apogeemq.remoting.tls.TlsKeys;

/** The settings of {@code mqproxy}. Names are those of RocketMQ's {@code rmq-proxy.json} where it has the setting. */
final class ProxyKeys {
    static final int NO_PORT = -1;

    /** RocketMQ's modes. The local one is a broker with a gateway. */
    enum Mode {
        CLUSTER,
        LOCAL
    }

    static final ConfigKey MODE =
            ConfigKey.oneOf("proxyMode", Mode.class).means("LOCAL also starts a broker").build();
    static final ConfigKey NAMESRV_ADDR =
            ConfigKey.addresses("namesrvAddr").means("name servers to ask for routes").build();
    static final ConfigKey CLUSTER =
            ConfigKey.string("rocketMQClusterName")
                    .defaultsTo("DefaultCluster")
                    .means("whose brokers check the calls that name no existing topic")
                    .build();
    static final ConfigKey GRPC_PORT =
            ConfigKey.integer("grpcServerPort")
                    .defaultsTo(GrpcKeys.USUAL_PORT)
                    .range(0, 65_535)
                    .means("port for gRPC clients; 0: any free port")
                    .build();
    static final ConfigKey SHARED_PORT =
            ConfigKey.integer("remotingListenPort")
                    .defaultsTo(8080)
                    .range(NO_PORT, 65_535)
                    .means(
                            "port for gRPC clients too, and for the routes of remoting clients; -1: none")
                    .build();

    /** Not RocketMQ's 5557, which a broker on the same host needs. */
    static final ConfigKey METRICS_PORT = ExporterKeys.port(5560).build();

    static final ConfigKey ENABLE_ACL =
            ConfigKey.bool("enableACL").means("the same as authorizationEnabled").build();

    static final ConfigSchema SCHEMA = schema();

    private ProxyKeys() {}

    private static ConfigSchema schema() {
        ConfigSchema.Builder schema =
                ConfigSchema.builder()
                        .add(MODE, NAMESRV_ADDR, CLUSTER, GRPC_PORT, SHARED_PORT)
                        .add(
                                BrokerConfigKeys.BIND_ADDRESS,
                                BrokerConfigKeys.MAX_MESSAGE_SIZE,
                                BrokerConfigKeys.IO_THREADS)
                        .add(AccessKeys.AUTHENTICATION_ENABLED, AccessKeys.AUTHORIZATION_ENABLED)
                        .add(ENABLE_ACL, AccessKeys.INNER_CREDENTIALS)
                        .add(AccessKeys.TRUSTED_BALANCER_ADDRESSES)
                        .add(AccessKeys.ofClientAddresses())
                        .add(
                                ExporterKeys.TYPE,
                                METRICS_PORT,
                                ExporterKeys.HOST,
                                ConfigSchema.STRICT)
                        .critical(
                                AccessKeys.AUTHENTICATION_ENABLED, AccessKeys.AUTHORIZATION_ENABLED)
                        .critical(ENABLE_ACL, BrokerConfigKeys.BIND_ADDRESS)
                        .withoutEffect(
                                "routes repeat the endpoint that the client dialled",
                                "useEndpointPortFromRequest")
                        .withoutEffect(
                                "remoting clients get the externalAddress of each broker",
                                "remotingAccessAddr",
                                "localServeAddr")
                        .withoutEffect(
                                "the brokers check users and rules",
                                "authenticationProvider",
                                "authenticationMetadataProvider",
                                "authenticationStrategy",
                                "authenticationWhitelist",
                                "authorizationProvider",
                                "authorizationMetadataProvider",
                                "authorizationStrategy",
                                "authorizationWhitelist",
                                "initAuthenticationUser",
                                "migrateAuthFromV1Enabled",
                                "enableAclRpcHookForClusterMode")
                        .withoutEffect(
                                "a topic's message.type decides", "enableTopicMessageTypeCheck")
                        .withoutEffect(
                                "gateways share no state",
                                "proxyClusterName",
                                "proxyName",
                                "heartbeatSyncerTopicName");
        return TlsKeys.addTo(schema).build();
    }
}
