package io.apogeemq.admin.cli;

import io.apogeemq.common.error.ShellQuoting;
import io.apogeemq.remoting.code.ResponseCode;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Puts the client's advice on how to connect into the terms of mqadmin, where a context comes first.
 * It works on texts, since commands join the failures at several servers into one. Threads: pure functions.
 */
final class ConnectionAdvice {
    static final String ADD_CONTEXT = "add --context FOLDER (such as cluster/admin)";

    private static final Pattern START_ONE =
            Pattern.compile("; start one of them [^;]* nameServers setting");
    private static final String ENABLE_TLS = "; set tls.enable=true";
    private static final String TRUST = "; set tls.client.trustCertPath";

    private ConnectionAdvice() {}

    static String reworded(String failure, Destination destination) {
        Optional<Context> own =
                destination
                        .context()
                        .filter(it -> it.nameServers().equals(destination.nameServers()));
        String text = own.map(it -> inContext(failure, it)).orElse(failure);
        String bare = START_ONE.matcher(text).replaceAll("");
        if (lacksTls(text)) { // so the servers run
            return bare.replace(ENABLE_TLS, "") + "; " + forTls(destination);
        }
        if (bare.equals(text)) {
            return text;
        }
        return bare
                + "; start the servers, or "
                + own.map(it -> "correct namesrvAddr in '" + it.file() + "'")
                        .orElse("name others with --context FOLDER or -n");
    }

    /** For a report that has such failures among its results. Empty unless a context may be what it lacks. */
    static Optional<String> after(String report, Destination destination) {
        if (lacksTls(report)) {
            return Optional.of("To connect with TLS, " + forTls(destination) + ".");
        }
        boolean isRefused = report.contains(ResponseCode.nameOf(ResponseCode.NO_PERMISSION));
        return isRefused && destination.context().isEmpty()
                ? Optional.of("To sign as the administrator, " + ADD_CONTEXT + ".")
                : Optional.empty();
    }

    /** What to add to a complaint about a missing option that a context supplies. */
    static String forUsage(Command command, String problem) {
        boolean isSupplied =
                problem.startsWith("missing ")
                        && Destination.takesDefaults(command)
                        && command.options().getOptions().stream()
                                .filter(
                                        it ->
                                                "controllerAddress".equals(it.getLongOpt())
                                                        || "clusterName".equals(it.getLongOpt()))
                                .anyMatch(it -> problem.matches(".* -" + it.getOpt() + "\\b.*"));
        return isSupplied ? "; --context FOLDER can name the cluster and its controllers" : "";
    }

    private static boolean lacksTls(String text) {
        return text.contains(ENABLE_TLS) || text.contains(TRUST);
    }

    private static String forTls(Destination destination) {
        return destination
                .context()
                .map(
                        it ->
                                "name the cluster's ca.pem as tlsClientTrustCertPath in '"
                                        + it.file()
                                        + "', or its address as "
                                        + Context.OLD_BROKERS
                                        + " there if the server is Apache's broker")
                .orElse(
                        ADD_CONTEXT
                                + ", or set APOGEE_TLS_ENABLE=true and APOGEE_TLS_CLIENT_TRUST_CERT_PATH");
    }

    /** A command that the client advises needs the credentials and the CA too. */
    private static String inContext(String failure, Context context) {
        return failure.replace(
                " -n " + ShellQuoting.nested(context.nameServers()) + " -c DefaultCluster ",
                " --context %s -c %s "
                        .formatted(
                                ShellQuoting.nested(context.name()),
                                ShellQuoting.nested(
                                        context.clusterName().orElse("DefaultCluster"))));
    }
}
