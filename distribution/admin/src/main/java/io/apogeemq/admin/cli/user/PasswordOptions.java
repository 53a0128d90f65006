package io.apogeemq.admin.cli.user;

import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cli.OptionTexts;
import io.apogeemq.admin.operations.UsageProblem;
import io.apogeemq.common.access.Secret;
import io.apogeemq.common.access.SecretFile;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.apache.commons.cli.OptionGroup;

/** The ways to give a password. A file keeps it out of the list of processes, and the history of the shell. */
public final class PasswordOptions {
    private PasswordOptions() {}

    public static OptionGroup group(boolean isRequired) {
        OptionGroup group =
                OptionTexts.atMostOneOf(
                        OptionTexts.value(
                                "p",
                                "password",
                                "the password; other users of this machine can see it"),
                        OptionTexts.value(
                                "passwordFile",
                                "a file whose only line is the password; -: standard input"));
        group.setRequired(isRequired);
        return group;
    }

    public static Optional<Secret> read(Invocation call) {
        Optional<Secret> password =
                UserOptions.optional(call, "password", Secret::of)
                        .or(
                                () ->
                                        UserOptions.optional(
                                                call, "passwordFile", PasswordOptions::fromFile));
        if (password.equals(
                Optional.of(Secret.of(Secret.MASK)))) { // a broker reads it as "no change"
            throw new UsageProblem(Secret.MASK + " only stands for a password: give the real one");
        }
        return password;
    }

    private static Secret fromFile(String name) {
        List<Secret> lines =
                name.equals("-")
                        ? SecretFile.read(System.in, "standard input")
                        : SecretFile.read(Path.of(name));
        if (lines.size() != 1) {
            throw new UsageProblem(
                    "--passwordFile: expected one line with the password, found " + lines.size());
        }
        return lines.get(0);
    }
}
