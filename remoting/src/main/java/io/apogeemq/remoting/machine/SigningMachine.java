package io.apogeemq.remoting.machine;

import io.apogeemq.common.access.Credentials;
import io.apogeemq.remoting.client.Caller;
import io.apogeemq.remoting.server.ConnectionListener;
import io.apogeemq.remoting.transport.Connection;

/** A machine whose clients sign. Servers have no other way to ask each other, so none can forget it. */
final class SigningMachine extends ForwardingMachine {
    private final Credentials credentials;

    SigningMachine(Machine plain, Credentials credentials) {
        super(plain);
        this.credentials = credentials;
    }

    @Override
    public Credentials credentials() {
        return credentials;
    }

    @Override
    public Caller client(ConnectionListener listener) {
        return super.client(listener).signingWith(credentials);
    }

    @Override
    public Caller controlClient() {
        return super.controlClient().signingWith(credentials);
    }

    @Override
    public Caller routingClient(ConnectionListener listener) {
        return super.routingClient(listener).signingWith(credentials);
    }

    @Override
    public Caller clientFor(Connection peer) {
        return super.clientFor(peer).signingWith(credentials);
    }
}
