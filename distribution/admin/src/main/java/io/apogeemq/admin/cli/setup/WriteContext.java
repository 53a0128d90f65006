package io.apogeemq.admin.cli.setup;

import io.apogeemq.admin.cli.Command;
import io.apogeemq.admin.cli.Context;
import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cli.Subject;
import io.apogeemq.admin.cli.user.PasswordOptions;
import io.apogeemq.admin.cli.user.UserOptions;
import io.apogeemq.admin.cluster.Asked;
import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.BrokerNode;
import io.apogeemq.common.access.Credentials;
import io.apogeemq.common.access.Secret;
import io.apogeemq.common.access.User;
import io.apogeemq.common.config.ConfigFile;
import io.apogeemq.common.error.ShellQuoting;
import io.apogeemq.common.io.TextInput;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Writes the context of another user. It takes only the addresses and the public certificates from the present one. */
public final class WriteContext {
    private static final String TRUST_FILE = "ca.pem";
    private static final Pattern CERTIFICATE =
            Pattern.compile("-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----");

    private WriteContext() {}

    public static Command command() {
        return Command.named("writeContext", Subject.USERS)
                .changesWhatItNames()
                .purpose("write a folder with which another user reaches this cluster")
                .required("u", "username", "name of the user")
                .with(PasswordOptions.group(true))
                .required(null, "dir", "the new folder")
                .examples("-u pay --passwordFile pay.secret --dir pay")
                .runs(WriteContext::run);
    }

    private static void run(Invocation call) {
        String user = UserOptions.required(call, "username", User::requireValidName);
        Secret password = PasswordOptions.read(call).orElseThrow();
        Path folder = Path.of(call.arguments().require("dir")).toAbsolutePath().normalize();
        if (Files.exists(folder, LinkOption.NOFOLLOW_LINKS)) {
            throw new CommandFailed(
                    "'" + folder + "' exists already; name a new folder with --dir");
        }
        requireValid(call, new Credentials(user, password.reveal()));

        var files = new NewFiles();
        Path name = folder.getFileName();
        List<String> lines = new ArrayList<>(List.of("namesrvAddr=" + call.nameServers()));
        call.context()
                .filter(it -> it.nameServers().equals(call.nameServers()))
                .flatMap(Context::clusterName)
                .or(() -> onlyCluster(call))
                .ifPresent(it -> lines.add("clusterName=" + it));
        Optional<Path> trusted = call.context().flatMap(Context::trustFile);
        if (trusted.isPresent()) {
            files.add(name.resolve(TRUST_FILE), certificatesIn(trusted.get()));
            lines.add("tlsClientTrustCertPath=" + TRUST_FILE);
        }
        lines.add("accessKey='" + user.replace("'", "''") + "'");
        ConfigFile context = ConfigFile.parse(Context.FILE_NAME, String.join("\n", lines) + "\n");
        files.addSecret(
                name.resolve(Context.FILE_NAME), Context.withSecret(context, password).text());
        files.writeInto(folder.getParent());

        call.answerMembers(
                json -> json.member("username", user).member("dir", folder.toString()),
                out ->
                        out.printf(
                                "Wrote the context of '%s'. It holds that user's password, and no other secret. Use it like this:%n  mqadmin --context %s status%n",
                                user, ShellQuoting.word(folder.toString())));
    }

    private static Optional<String> onlyCluster(Invocation call) {
        List<String> names =
                call.admin().cluster().brokers().stream()
                        .map(BrokerNode::cluster)
                        .distinct()
                        .toList();
        return names.size() == 1 ? Optional.of(names.get(0)) : Optional.empty();
    }

    /** A mistyped password would show only in the hands of the team. */
    private static void requireValid(Invocation call, Credentials credentials) {
        try (AdminClient asUser = call.adminAs(credentials)) {
            var inspections = Asked.inspections(asUser);
            for (BrokerNode master : call.admin().cluster().masters()) {
                var identity =
                        Asked.of(master.address(), () -> inspections.identity(master.address()));
                if (identity.isDenied()) {
                    throw new CommandFailed(
                            "nothing was written: '%s' does not take this user and password; see 'mqadmin getUser'"
                                    .formatted(master.brokerName()));
                }
            }
        }
    }

    /** The file may hold a key too. */
    private static String certificatesIn(Path file) {
        try {
            return CERTIFICATE
                    .matcher(TextInput.decode(Files.readAllBytes(file)))
                    .results()
                    .map(it -> it.group() + "\n")
                    .collect(Collectors.joining());
        } catch (IOException e) {
            throw new CommandFailed("'" + file + "' can't be read: " + e.getMessage());
        }
    }
}
