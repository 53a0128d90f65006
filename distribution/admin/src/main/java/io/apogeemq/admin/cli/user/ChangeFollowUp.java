package io.apogeemq.admin.cli.user;

import io.apogeemq.admin.cli.Context;
import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cli.ServersSecret;
import io.apogeemq.admin.cluster.Asked;
import io.apogeemq.admin.cluster.ClusterSnapshot;
import io.apogeemq.admin.cluster.Fanout;
import io.apogeemq.admin.cluster.KnownAdministrators;
import io.apogeemq.admin.operations.user.UserEdit;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.Inspections;
import io.apogeemq.common.access.Credentials;
import io.apogeemq.common.access.Secret;
import io.apogeemq.common.config.ConfigFile;
import io.apogeemq.common.error.MqException;
import io.apogeemq.remoting.protocol.guard.AdministratorVersions;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** What follows the change of a user: the context gets its new password, and servers that lack the change are named. */
public final class ChangeFollowUp {
    private static final Duration PAUSE = Duration.ofMillis(500);

    /** Fewer than the wrong passwords after which a server slows down. */
    private static final int MAX_LOOKS = 8;

    private final Invocation call;
    private final String user;
    private final Optional<Secret> password;
    private final boolean changesType;

    /** For a change of an existing user. */
    public ChangeFollowUp(Invocation call, UserEdit edit) {
        this(call, edit.name(), edit.password(), edit.type().isPresent());
    }

    /** @param password the user's new one */
    public ChangeFollowUp(Invocation call, String user, Optional<Secret> password) {
        this(call, user, password, false);
    }

    private ChangeFollowUp(
            Invocation call, String user, Optional<Secret> password, boolean changesType) {
        this.changesType = changesType;
        this.call = call;
        this.user = user;
        this.password = password;
    }

    /** @param master one that has made the change */
    public void run(String master) {
        password.ifPresent(
                secret -> call.context().ifPresent(it -> updateContext(it, master, secret)));
        if (!call.hasNameServers() || !call.credentials().isPresent()) {
            return;
        }
        try (AdminClient admin = call.adminAs(signer())) {
            var inspections = Asked.inspections(admin);
            if (isOwn()
                    && !changesType
                    && Asked.of(master, () -> inspections.identity(master))
                            .answer()
                            .filter(it -> it.user().equals(user) && !it.isSuperUser())
                            .isPresent()) {
                return; // only brokers know a normal user
            }
            var versions = Asked.of(master, () -> inspections.administrators(master));
            if (versions.answer().isEmpty() && isOwn()) {
                warnUnchecked(versions.problem());
            } else if (versions.answer().filter(this::sharesUser).isPresent()) {
                awaitServers(admin, inspections);
            }
        } catch (MqException e) {
            warnUnchecked(e.getMessage());
        }
    }

    private boolean sharesUser(AdministratorVersions versions) {
        return !versions.isExempt()
                && versions.entries().stream().anyMatch(it -> it.name().equals(user));
    }

    private boolean isOwn() {
        return call.credentials().accessKey().equals(user);
    }

    private Credentials signer() {
        return ServersSecret.of(call)
                .or(
                        () ->
                                password.filter(it -> isOwn())
                                        .map(it -> new Credentials(user, it.reveal())))
                .orElse(call.credentials());
    }

    private void updateContext(Context context, String master, Secret secret) {
        Path file = context.file();
        if (!Credentials.readOrNone(file).accessKey().equals(user)) {
            return;
        }
        if (!isOf(context, master)) {
            call.warn(
                    "'%s' keeps its password. If %s belongs to its cluster, set its secretKey to the new one."
                            .formatted(file, master));
            return;
        }
        try {
            Context.withSecret(ConfigFile.read(file), secret).write(file);
            call.warn(
                    "'" + file + "' has the new password now. Change secretKey in its copies too.");
        } catch (IOException | MqException e) {
            call.warn("'" + file + "' can't be written. Set its secretKey to the new password.");
        }
    }

    /** The context may hold the only copy of its own cluster's password. */
    private boolean isOf(Context context, String master) {
        if (!call.nameServers().equals(context.nameServers())) {
            return false;
        }
        if (!call.arguments().has("brokerAddr")) {
            return call.arguments().text("clusterName").map(context::mayMean).orElse(true);
        }
        return Asked.of(master, () -> call.admin().cluster().brokers())
                .answer()
                .orElse(List.of())
                .stream()
                .anyMatch(it -> it.address().equals(master) && context.mayMean(it.cluster()));
    }

    private void awaitServers(AdminClient admin, Inspections inspections) {
        var fanout = new Fanout();
        call.pause(PAUSE.toNanos());
        var servers =
                KnownAdministrators.ask(ClusterSnapshot.of(admin, fanout), inspections, fanout);
        for (int look = 1;
                look < MAX_LOOKS && behind(servers).anyMatch(ChangeFollowUp::mayCatchUp);
                look++) {
            call.pause(PAUSE.toNanos());
            servers = fanout.each(servers, it -> it.askedAgain(inspections));
        }
        behind(servers)
                .forEach(
                        it ->
                                call.warn(
                                        "%s may still take user '%s' as it was: %s"
                                                .formatted(
                                                        it.about().address(), user, reason(it))));
        for (KnownAdministrators server : servers) {
            server.unchangedElsewhere().stream()
                    .filter(it -> it.name().equals(user))
                    .forEach(
                            it ->
                                    call.warn(
                                            "%s still takes the first password that '%s' has in cluster '%s'"
                                                    .formatted(
                                                            server.about().address(),
                                                            user,
                                                            it.cluster())));
        }
    }

    private Stream<KnownAdministrators> behind(List<KnownAdministrators> all) {
        return all.stream().filter(it -> it.missed(all).contains(user));
    }

    private static boolean mayCatchUp(KnownAdministrators server) {
        return !server.versions().isSilent() && !server.versions().isUnsupported();
    }

    private static String reason(KnownAdministrators server) {
        if (server.versions().isUnsupported()) {
            return "upgrade it, or change initAuthenticationUser in its file and restart it";
        }
        return (server.versions().isSilent()
                        ? "it does not answer"
                        : "the change has not reached it yet")
                + "; check later with 'mqadmin doctor'";
    }

    private void warnUnchecked(String problem) {
        call.warn(
                "NameServers and controllers may still take user '%s' as it was; run 'mqadmin doctor' as a super user (%s)"
                        .formatted(user, problem));
    }
}
