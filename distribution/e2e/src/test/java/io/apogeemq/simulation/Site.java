package io.apogeemq.simulation;

import io.apogeemq.namesrv.controller.model.BrokerGroup;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The replica set of one site, with its NameServer and its controllers. */
final class Site {
    final Layout layout;
    final String nameServerHost;
    final List<BrokerHost> brokers = new ArrayList<>();
    final ControllerGroup controllers;
    private BrokerHost master;

    /** Starts all servers. Only one site can have controllers. */
    Site(Timeline time, Network network, Layout layout, int number, List<String> settings) {
        this.layout = layout;
        this.nameServerHost = "127.0.3." + number;
        this.controllers = new ControllerGroup(time, network, false, this::decided);
        Fleet.serveRoutes(new SimulatedProcess(time, network, nameServerHost));
        if (layout.isElected()) {
            controllers.restart(0);
        }
        String[] own =
                Stream.concat(settings.stream(), Stream.of("namesrvAddr=" + nameServer()))
                        .toArray(String[]::new);
        for (int i = 1; i <= layout.brokers(); i++) {
            brokers.add(new BrokerHost(time, network, layout, 10 * number + i, own));
        }
        master = brokers.get(0);
        master.configure(true);
        brokers.forEach(BrokerHost::start);
    }

    private void decided(BrokerGroup group) {
        brokers.stream()
                .filter(it -> it.address().equals(group.address(group.master())))
                .forEach(it -> master = it);
    }

    String nameServer() {
        return nameServerHost + ':' + NameServer.PORT;
    }

    /** The broker that was made the master last. */
    BrokerHost master() {
        return master;
    }

    List<BrokerHost> slaves() {
        return brokers.stream().filter(it -> it != master).toList();
    }

    /** Swaps the roles of a configured master and its slave. */
    void promoteSlave() {
        BrokerHost slave = slaves().get(0);
        master.kill(Timeline.SECOND);
        master.configure(false);
        slave.kill(0);
        slave.configure(true);
        master = slave;
    }

    List<String> hosts() {
        return Stream.concat(Stream.of(nameServerHost), brokers.stream().map(BrokerHost::ip))
                .toList();
    }
}
