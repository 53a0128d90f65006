package io.apogeemq.broker.access;

import io.apogeemq.broker.config.BrokerIdentity;
import io.apogeemq.common.access.AddressSet;
import io.apogeemq.common.access.Secret;
import io.apogeemq.common.access.User;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.json.JsonBody;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.user.AclVersionResponseHeader;
import io.apogeemq.remoting.protocol.user.DeleteAccountRequestHeader;
import io.apogeemq.remoting.protocol.user.UpdateAccountRequestHeader;
import io.apogeemq.remoting.protocol.user.UpdateWhiteAddressesRequestHeader;
import io.apogeemq.remoting.server.Reply;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Serves the requests of RocketMQ 4's tools, which edit the ACL files. As there, each broker has its own files, and the tool
 * asks masters and slaves. No answer has a secret.
 *
 * <p>Threads: admin.
 */
final class AccountAdmin {
    private final UserDirectory directory;
    private final AclFiles files;
    private final BrokerIdentity broker;
    private final Clock clock;

    AccountAdmin(UserDirectory directory, AclFiles files, BrokerIdentity broker, Clock clock) {
        this.directory = directory;
        this.files = files;
        this.broker = broker;
        this.clock = clock;
    }

    void update(RemotingCommand request, Reply reply) {
        var wanted = request.fields().as(UpdateAccountRequestHeader.class);
        String name = User.requireValidName(wanted.accessKey());
        reply.rights().note("username", name);
        reply.rights().note("admin", Boolean.toString(wanted.admin()));
        if (directory.view().table().isDeleted(name)) {
            throw RequestRefused.illegalOperation(
                    "user '"
                            + name
                            + "' was deleted with 'mqadmin deleteUser': only 'createUser' brings it back");
        }
        requireOnlyInFiles(name);
        change(
                reply,
                all -> {
                    AclFile file =
                            all.stream()
                                    .filter(it -> it.account(name).isPresent())
                                    .findFirst()
                                    .orElse(mainOf(all));
                    return List.of(file.with(updated(file.account(name), wanted)));
                });
    }

    private static Account updated(Optional<Account> old, UpdateAccountRequestHeader wanted) {
        Secret secret =
                wanted.secretKey()
                        .filter(it -> !it.isEmpty() && !it.equals(Secret.MASK))
                        .map(Secret::of)
                        .or(() -> old.map(Account::secret))
                        .orElseThrow(
                                () ->
                                        RequestRefused.illegalOperation(
                                                "a new account needs a secretKey"));
        return new Account(
                wanted.accessKey(),
                secret,
                wanted.whiteRemoteAddress()
                        .map(AddressSet::parse)
                        .or(() -> old.map(Account::whiteAddresses))
                        .orElse(AddressSet.NONE),
                wanted.admin(),
                updated(old.map(Account::topics), wanted.defaultTopicPerm(), wanted.topicPerms()),
                updated(old.map(Account::groups), wanted.defaultGroupPerm(), wanted.groupPerms()));
    }

    private static Account.Perms updated(
            Optional<Account.Perms> old, Optional<String> byDefault, Optional<String> byName) {
        Account.Perms present = old.orElse(Account.Perms.NONE);
        return new Account.Perms(
                byDefault.filter(it -> !it.isBlank()).map(Perm::parse).orElse(present.byDefault()),
                byName.map(Perm::parseEntries).orElse(present.byName()));
    }

    void delete(RemotingCommand request, Reply reply) {
        String name =
                User.requireValidName(
                        request.fields().as(DeleteAccountRequestHeader.class).accessKey());
        reply.rights().note("username", name);
        requireOnlyInFiles(name);
        change(
                reply,
                all -> {
                    List<AclFile> having =
                            all.stream().filter(it -> it.account(name).isPresent()).toList();
                    if (having.isEmpty()) {
                        throw new RequestRefused(
                                ResponseCode.USER_NOT_EXIST,
                                "no ACL file has the account '" + name + "'");
                    }
                    return having.stream().map(file -> file.without(name)).toList();
                });
    }

    void updateWhiteAddresses(RemotingCommand request, Reply reply) {
        var wanted = request.fields().as(UpdateWhiteAddressesRequestHeader.class);
        AddressSet addresses = AddressSet.parse(wanted.globalWhiteAddrs());
        reply.rights().note("addresses", addresses.toString());
        change(
                reply,
                all -> List.of(named(all, wanted.aclFileFullPath()).withWhiteAddresses(addresses)));
    }

    /** A request can't make the broker write any other file. */
    private AclFile named(List<AclFile> all, String path) {
        if (path.isEmpty()) {
            return mainOf(all);
        }
        return all.stream()
                .filter(file -> file.path().toString().equals(path))
                .findFirst()
                .orElseThrow(
                        () ->
                                RequestRefused.illegalOperation(
                                        "that is no ACL file of this broker: 'clusterAclConfigVersion' lists them"));
    }

    void versions(RemotingCommand request, Reply reply) {
        List<AclFile> all = files.current();
        JsonBody byPath =
                out -> {
                    out.beginObject();
                    all.forEach(file -> out.member(file.path().toString(), file.version()));
                    out.endObject();
                };
        var header =
                new AclVersionResponseHeader(
                        WireJson.text(mainOf(all).version()),
                        WireJson.text(byPath),
                        broker.brokerName(),
                        broker.address(),
                        broker.clusterName());
        reply.succeed(header);
    }

    void accounts(RemotingCommand request, Reply reply) {
        mainPath();
        List<AclFile> all = files.current();
        List<String> white =
                all.stream().flatMap(it -> it.whiteAddresses().patterns().stream()).toList();
        List<JsonBody> accounts =
                all.stream()
                        .flatMap(it -> it.accounts().stream())
                        .map(AccountAdmin::withoutSecret)
                        .toList();
        reply.succeedWith(
                out ->
                        out.beginObject()
                                .strings("globalWhiteAddrs", white)
                                .objects("plainAccessConfigs", accounts)
                                .endObject());
    }

    private static JsonBody withoutSecret(Account account) {
        return out ->
                out.beginObject()
                        .member("accessKey", account.name())
                        .member("admin", account.isAdmin())
                        .member("defaultGroupPerm", account.groups().byDefault().toString())
                        .member("defaultTopicPerm", account.topics().byDefault().toString())
                        .strings("groupPerms", Perm.texts(account.groups().byName()))
                        .strings("topicPerms", Perm.texts(account.topics().byName()))
                        .member("whiteRemoteAddress", account.whiteAddresses().toString())
                        .endObject();
    }

    private void change(Reply reply, Function<List<AclFile>, List<AclFile>> edit) {
        mainPath();
        try {
            files.change(
                    all ->
                            edit.apply(all).stream()
                                    .map(it -> it.nextVersion(clock.millis()))
                                    .toList());
        } finally {
            directory.filesChanged();
        }
        reply.succeed();
    }

    /** Otherwise the file would change, and the user's rights would not. */
    private void requireOnlyInFiles(String name) {
        UserDirectory.View view = directory.view();
        if (view.table().row(name).isPresent()
                || view.sourceOf(name).equals(UserDirectory.INITIAL_USER)) {
            throw RequestRefused.illegalOperation(
                    "user '"
                            + name
                            + "' is not kept in an ACL file: use 'mqadmin updateUser' or 'deleteUser'");
        }
    }

    private AclFile mainOf(List<AclFile> all) {
        Path main = mainPath();
        return all.stream()
                .filter(it -> it.path().equals(main))
                .findFirst()
                .orElse(AclFile.empty(main));
    }

    private Path mainPath() {
        return files.mainPath()
                .orElseThrow(
                        () ->
                                RequestRefused.illegalOperation(
                                        "this broker reads no ACL file: set aclEnable=true, or use 'mqadmin createUser'"));
    }
}
