package io.apogeemq.broker.group;

import static java.util.Objects.requireNonNull;

import io.apogeemq.common.budget.Account;
import io.apogeemq.remoting.access.Rights;
import io.apogeemq.remoting.command.LanguageCode;
import io.apogeemq.remoting.transport.Connection;

/** The sender of a heartbeat. */
record ClientIdentity(
        Connection connection, String clientId, LanguageCode language, int version, Rights rights) {
    ClientIdentity {
        requireNonNull(connection, "connection");
        requireNonNull(clientId, "clientId");
        requireNonNull(language, "language");
        requireNonNull(rights, "rights");
    }

    Account account() {
        return connection.account(rights.user());
    }
}
