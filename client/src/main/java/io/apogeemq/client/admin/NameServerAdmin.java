package io.apogeemq.client.admin;

import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.admin.NewCertificate;
import io.apogeemq.remoting.protocol.admin.PropertiesText;
import io.apogeemq.remoting.protocol.namesrv.AddWritePermOfBrokerResponseHeader;
import io.apogeemq.remoting.protocol.namesrv.GetKvListByNamespaceRequestHeader;
import io.apogeemq.remoting.protocol.namesrv.KvKeyHeader;
import io.apogeemq.remoting.protocol.namesrv.KvTable;
import io.apogeemq.remoting.protocol.namesrv.PutKvConfigRequestHeader;
import io.apogeemq.remoting.protocol.namesrv.WipeWritePermOfBrokerResponseHeader;
import io.apogeemq.remoting.protocol.namesrv.WritePermRequestHeader;
import io.apogeemq.remoting.protocol.register.BrokerAddressHeader;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;

/**
 * Changes one NameServer: its settings, its key-value store, and the brokers that it offers to
 * producers. NameServers don't share anything, so send a change to each of {@link #addresses()}.
 *
 * <p>Threads and errors: see {@link AdminClient}.
 */
public final class NameServerAdmin {
    private final AdminCalls calls;

    NameServerAdmin(AdminCalls calls) {
        this.calls = calls;
    }

    /** The NameServers of this client, each as {@code host:port}. */
    public List<String> addresses() {
        return calls.nameServerList();
    }

    /** The effective settings. */
    public SortedMap<String, String> config(String address) {
        return ask(
                        "the request for the settings",
                        address,
                        RequestCode.GET_NAMESRV_CONFIG,
                        CommandHeader.EMPTY)
                .as(PropertiesText::read);
    }

    /**
     * Changes settings.
     *
     * @return a note for the operator; usually empty
     */
    public String updateConfig(String address, Map<String, String> changes) {
        return calls.ask(
                        "the change of settings of NameServer '" + address + "'",
                        address,
                        RequestCode.UPDATE_NAMESRV_CONFIG,
                        PropertiesText.write(changes))
                .remark();
    }

    /** Gives the NameServer's process a new certificate. It has a key, so connect with verified TLS. */
    public void installCertificate(String address, NewCertificate certificate) {
        calls.ask(
                "the new certificate of '" + certificate.host() + "'",
                address,
                RequestCode.INSTALL_CERTIFICATE,
                certificate.toJson());
    }

    /** The certificate authorities that the NameServer's process trusts, as PEM. */
    public String authorities(String address) {
        return ask(
                        "the request for the authorities",
                        address,
                        RequestCode.GET_AUTHORITIES,
                        CommandHeader.EMPTY)
                .as(it -> WireJson.object(it).requireString("authorities"));
    }

    /** The entries of a namespace of the key-value store. */
    public Map<String, String> list(String address, String namespace) {
        var header = new GetKvListByNamespaceRequestHeader(namespace);
        return AdminCalls.unless(
                        ResponseCode.QUERY_NOT_FOUND,
                        () ->
                                ask(
                                        "the request for the keys",
                                        address,
                                        RequestCode.GET_KVLIST_BY_NAMESPACE,
                                        header))
                .map(it -> it.as(KvTable.class).table())
                .orElse(Map.of());
    }

    /** Sets an entry of the key-value store. */
    public void put(String address, String namespace, String key, String value) {
        ask(
                "the change of key '" + key + "'",
                address,
                RequestCode.PUT_KV_CONFIG,
                new PutKvConfigRequestHeader(namespace, key, value));
    }

    /** Deletes an entry of the key-value store; succeeds if there is none. */
    public void delete(String address, String namespace, String key) {
        ask(
                "the deletion of key '" + key + "'",
                address,
                RequestCode.DELETE_KV_CONFIG,
                new KvKeyHeader(namespace, key));
    }

    /**
     * Takes a broker name out of the routes of producers.
     *
     * @return the number of its topics
     */
    public int wipeWritePermission(String address, String brokerName) {
        Answer answer =
                ask(
                        "closing broker '" + brokerName + "' in the routes",
                        address,
                        RequestCode.WIPE_WRITE_PERM_OF_BROKER,
                        new WritePermRequestHeader(brokerName));
        return answer.fields().as(WipeWritePermOfBrokerResponseHeader.class).wipeTopicCount();
    }

    /**
     * Undoes {@link #wipeWritePermission}.
     *
     * @return the number of the broker's topics
     */
    public int addWritePermission(String address, String brokerName) {
        Answer answer =
                ask(
                        "opening broker '" + brokerName + "' in the routes",
                        address,
                        RequestCode.ADD_WRITE_PERM_OF_BROKER,
                        new WritePermRequestHeader(brokerName));
        return answer.fields().as(AddWritePermOfBrokerResponseHeader.class).addTopicCount();
    }

    /** Says that a replica set won't return, so that commands don't miss it. RocketMQ's NameServers refuse this. */
    public void retire(String address, String brokerName) {
        ask(
                "retiring broker '" + brokerName + "' in the routes",
                address,
                RequestCode.RETIRE_BROKER_NAME,
                new WritePermRequestHeader(brokerName));
    }

    /** Takes a broker out of the routes until it registers again. RocketMQ's NameServers do the same. */
    public void unregister(String address, BrokerNode broker) {
        var header =
                new BrokerAddressHeader(
                        broker.brokerName(), broker.address(), broker.cluster(), broker.brokerId());
        ask(
                "removing broker '" + broker.brokerName() + "' from the routes",
                address,
                RequestCode.UNREGISTER_BROKER,
                out -> {
                    header.write(out);
                    out.put("force", "true");
                });
    }

    /** Makes the NameServer's node give up these settings, which open it. */
    public void closeNode(String address, List<String> keys) {
        ask(
                "closing the node",
                address,
                RequestCode.CLOSE_NODE,
                out -> out.put("keys", String.join(",", keys)));
    }

    private Answer ask(String what, String address, int code, CommandHeader header) {
        return calls.ask(what + " of NameServer '" + address + "'", address, code, header);
    }
}
