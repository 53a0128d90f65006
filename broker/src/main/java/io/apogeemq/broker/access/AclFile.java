package io.apogeemq.broker.access;

import io.apogeemq.common.access.AddressSet;
import io.apogeemq.remoting.protocol.DataVersion;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The content of one of RocketMQ 4's ACL files.
 *
 * @param version counts the changes by tools
 */
record AclFile(Path path, AddressSet whiteAddresses, List<Account> accounts, DataVersion version) {

    static AclFile empty(Path path) {
        return new AclFile(path, AddressSet.NONE, List.of(), DataVersion.NONE);
    }

    Optional<Account> account(String name) {
        return accounts.stream().filter(it -> it.name().equals(name)).findFirst();
    }

    long heapBytes() {
        return accounts.stream().mapToLong(Account::heapBytes).sum();
    }

    AclFile with(Account account) {
        List<Account> all = new ArrayList<>(accounts);
        all.replaceAll(old -> old.name().equals(account.name()) ? account : old);
        if (account(account.name()).isEmpty()) {
            all.add(account);
        }
        return new AclFile(path, whiteAddresses, all, version);
    }

    AclFile without(String name) {
        return new AclFile(
                path,
                whiteAddresses,
                accounts.stream().filter(it -> !it.name().equals(name)).toList(),
                version);
    }

    AclFile withWhiteAddresses(AddressSet addresses) {
        return new AclFile(path, addresses, accounts, version);
    }

    AclFile nextVersion(long nowMillis) {
        return new AclFile(path, whiteAddresses, accounts, version.next(0, nowMillis));
    }
}
