package io.apogeemq.broker.config;

import io.apogeemq.common.config.ConfigKey;
import io.apogeemq.common.config.ConfigValues;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** The settings by which a broker looks up its name servers. */
public final class LookupKeys {
    public static final ConfigKey BY_DNS =
            ConfigKey.bool("fetchNameSrvAddrByDnsLookup")
                    .means("each name in namesrvAddr stands for all of its addresses")
                    .build();
    public static final ConfigKey BY_ADDRESS_SERVER =
            ConfigKey.bool("fetchNamesrvAddrByAddressServer")
                    .means("while namesrvAddr is empty, an HTTP server lists the name servers")
                    .build();
    public static final ConfigKey DOMAIN =
            ConfigKey.string("rmqAddressServerDomain")
                    .defaultShownAs("-Drocketmq.namesrv.domain, else jmenv.tbsite.net")
                    .means("host or host:port of the address server; the usual port is 8080")
                    .build();
    public static final ConfigKey SUBGROUP =
            ConfigKey.string("rmqAddressServerSubGroup")
                    .defaultShownAs("-Drocketmq.namesrv.domain.subgroup, else nsaddr")
                    .means("the address server's list is at /rocketmq/ and this name")
                    .build();
    public static final ConfigKey INTERVAL =
            ConfigKey.duration("fetchNamesrvAddrInterval", TimeUnit.MILLISECONDS)
                    .defaultsTo(10_000)
                    .means(
                            "how often DNS or the address server is asked; if that fails, the last list stays")
                    .build();
    public static final ConfigKey FETCHED =
            ConfigKey.addresses("fetchedNamesrvAddr")
                    .means("set by the broker: what DNS or the address server has answered")
                    .build();

    private LookupKeys() {}

    static ConfigKey[] all() {
        return new ConfigKey[] {BY_DNS, BY_ADDRESS_SERVER, DOMAIN, SUBGROUP, INTERVAL, FETCHED};
    }

    public static boolean isOn(ConfigValues values) {
        return values.bool(BY_DNS) || values.bool(BY_ADDRESS_SERVER);
    }

    /** The name servers that every part of the broker uses. */
    public static List<String> nameServers(ConfigValues values) {
        boolean isFetched = isOn(values) && !values.addresses(FETCHED).isEmpty();
        return Stream.of(
                        BrokerConfigKeys.EMBEDDED_NAMESRV_ADDR,
                        isFetched ? FETCHED : BrokerConfigKeys.NAMESRV_ADDR)
                .flatMap(key -> values.addresses(key).stream())
                .distinct()
                .toList();
    }
}
