package io.apogeemq.admin.cli;

import io.apogeemq.admin.operations.UsageProblem;
import io.apogeemq.common.access.Credentials;
import io.apogeemq.remoting.code.ResponseCode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.commons.cli.Option;

/**
 * The user as whom mqadmin signs: from {@code --credentials}, else the context, the environment or {@code
 * conf/tools.yml}. No option takes the secret itself, since other users can see command lines.
 *
 * @param source where the credentials were found, for messages
 */
record Identity(Credentials credentials, String source) {
    static final String OPTION = "credentials";

    static Option option() {
        return OptionTexts.value(
                OPTION,
                "file with accessKey and secretKey (default: context, environment, conf/tools.yml)");
    }

    /** @throws UsageProblem if the credentials that come first are unusable */
    static Identity find(
            Arguments arguments, Optional<Context> context, Map<String, String> environment) {
        try {
            if (arguments.has(OPTION)) {
                Path file = Path.of(arguments.require(OPTION));
                return new Identity(Credentials.read(file), "'" + file + "'");
            }
            Optional<Identity> ofContext = context.map(it -> ofFile(it.file()));
            if (ofContext.isPresent() && ofContext.get().credentials.isPresent()) {
                return ofContext.get();
            }
            var given = new Identity(Credentials.fromEnvironment(environment), "the environment");
            return given.credentials.isPresent()
                    ? given
                    : toolsFile(environment).map(Identity::ofFile).orElse(given);
        } catch (IllegalArgumentException e) {
            throw new UsageProblem(e.getMessage());
        }
    }

    private static Identity ofFile(Path file) {
        return new Identity(Credentials.readOrNone(file), "'" + file + "'");
    }

    /** Of this installation, else of RocketMQ's. One that only other users may read is theirs. */
    private static Optional<Path> toolsFile(Map<String, String> environment) {
        return Stream.of(System.getProperty("apogeemq.home"), environment.get("ROCKETMQ_HOME"))
                .filter(home -> home != null && !home.isBlank())
                .map(home -> Path.of(home, "conf", "tools.yml"))
                .filter(Files::isReadable)
                .findFirst();
    }

    /**
     * What to add to the text of a failure: nothing, unless a server has refused the permission. The
     * text tells that, since commands join the failures at several servers into one.
     */
    String adviceAfter(String failure) {
        if (!failure.contains(ResponseCode.nameOf(ResponseCode.NO_PERMISSION))) {
            return "";
        }
        return credentials.isPresent()
                ? "; signed as '" + credentials.accessKey() + "' from " + source
                : "; if the server asks for a user, name it with --context FOLDER, add --credentials FILE, or set %s and %s"
                        .formatted(
                                Credentials.ACCESS_KEY_VARIABLE, Credentials.SECRET_KEY_VARIABLE);
    }
}
