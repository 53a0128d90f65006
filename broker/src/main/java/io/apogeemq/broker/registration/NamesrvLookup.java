package io.apogeemq.broker.registration;

import io.apogeemq.broker.config.BrokerConfigKeys;
import io.apogeemq.broker.config.LookupKeys;
import io.apogeemq.common.config.ConfigException;
import io.apogeemq.common.config.ConfigKey;
import io.apogeemq.common.config.ConfigValues;
import io.apogeemq.remoting.client.HostAndPort;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the name servers by DNS or at an address server. A source that fails keeps its last answer,
 * because the name servers are most likely still there.
 *
 * <p>Threads: one at a time; blocks on the network.
 */
public final class NamesrvLookup {
    private static final Logger log = LoggerFactory.getLogger(NamesrvLookup.class);
    private static final int TIMEOUT_MILLIS = 3_000;
    private static final int MAX_LIST_BYTES = 8 << 10;
    private static final int MAX_NAME_SERVERS = 64;

    private interface Source {
        List<String> ask() throws IOException;
    }

    /** What a source has answered last, and whether it has failed since. */
    private record Answer(List<String> addresses, boolean isStale) {}

    private Map<String, Answer> previous = Map.of();
    private Map<String, Answer> answers = Map.of();

    /** The value for {@link LookupKeys#FETCHED}. It is sorted, since DNS rotates its answers. */
    public String fetch(ConfigValues values) {
        previous = answers;
        answers = new HashMap<>();
        List<String> listed = values.addresses(BrokerConfigKeys.NAMESRV_ADDR);
        if (listed.isEmpty() && values.bool(LookupKeys.BY_ADDRESS_SERVER)) {
            String url = url(values);
            listed = ask(url, () -> download(url, values), List.of());
        }
        List<String> found = new ArrayList<>();
        for (String address : listed) {
            List<String> itself = List.of(address);
            found.addAll(
                    values.bool(LookupKeys.BY_DNS)
                            ? ask(address, () -> resolve(address), itself)
                            : itself);
        }
        return String.join(
                ";", found.stream().distinct().sorted().limit(MAX_NAME_SERVERS).toList());
    }

    private List<String> ask(String name, Source source, List<String> otherwise) {
        Answer answer = previous.getOrDefault(name, new Answer(otherwise, false));
        try {
            List<String> addresses = source.ask().stream().sorted().toList();
            if (answer.isStale || !addresses.equals(answer.addresses)) {
                log.info("name servers looked up source={} addresses={}", name, addresses);
            }
            answer = new Answer(addresses, false);
        } catch (IOException | IllegalArgumentException e) {
            if (!answer.isStale) {
                log.warn(
                        "can't look up the name servers, trying again source={} kept={} reason={}",
                        name,
                        answer.addresses,
                        e.toString());
            }
            answer = new Answer(answer.addresses, true);
        }
        answers.put(name, answer);
        return answer.addresses;
    }

    /** Takes one family of addresses: a host with both is still one name server. */
    private static List<String> resolve(String address) throws IOException {
        InetAddress[] hosts = InetAddress.getAllByName(HostAndPort.hostOf(address));
        boolean isIpv6 = hosts[0] instanceof Inet6Address;
        List<String> all = new ArrayList<>();
        for (InetAddress host : hosts) {
            if (host instanceof Inet6Address == isIpv6) {
                String ip = host.getHostAddress();
                all.add((isIpv6 ? '[' + ip + ']' : ip) + ':' + HostAndPort.portOf(address));
            }
        }
        return all;
    }

    private static String url(ConfigValues values) {
        String domain =
                setting(values, LookupKeys.DOMAIN, "rocketmq.namesrv.domain", "jmenv.tbsite.net");
        String list =
                setting(values, LookupKeys.SUBGROUP, "rocketmq.namesrv.domain.subgroup", "nsaddr");
        return "http://" + domain + (domain.contains(":") ? "" : ":8080") + "/rocketmq/" + list;
    }

    private static String setting(
            ConfigValues values, ConfigKey key, String property, String otherwise) {
        return values.text(key).isEmpty()
                ? System.getProperty(property, otherwise)
                : values.text(key);
    }

    private static List<String> download(String url, ConfigValues values) throws IOException {
        var http = (HttpURLConnection) URI.create(url).toURL().openConnection(Proxy.NO_PROXY);
        http.setConnectTimeout(TIMEOUT_MILLIS);
        http.setReadTimeout(TIMEOUT_MILLIS);
        try (InputStream in = http.getInputStream()) {
            byte[] body = in.readNBytes(MAX_LIST_BYTES);
            String line =
                    new String(body, StandardCharsets.UTF_8).strip().lines().findFirst().orElse("");
            List<String> addresses =
                    BrokerConfigKeys.SCHEMA
                            .update(values, Map.of(LookupKeys.FETCHED.name(), line))
                            .addresses(LookupKeys.FETCHED);
            if (addresses.isEmpty() || body.length == MAX_LIST_BYTES) {
                throw new IOException("the answer is empty, or has 8 KiB or more");
            }
            return addresses;
        } catch (ConfigException e) {
            throw new IOException("the answer is not host:port;host:port", e);
        } finally {
            http.disconnect();
        }
    }
}
