package io.apogeemq.admin.cli.setup;

import io.apogeemq.admin.operations.UsageProblem;
import io.netty.util.NetUtil;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The name of a new node, which has to fit a certificate and a folder. Threads: pure functions. */
final class NodeName {
    private static final Pattern LABEL = Pattern.compile("[a-z\\d]([a-z\\d-]{0,61}[a-z\\d])?");
    private static final Pattern NUMBERS = Pattern.compile("[\\d.]+");

    private NodeName() {}

    /**
     * The usual spelling, so that a machine can't be listed twice. Nothing is looked up.
     *
     * @throws UsageProblem if it is neither a host name nor an address
     */
    static String checked(String typed) {
        if (typed.contains("@")) {
            throw new UsageProblem(
                    "only a new machine is named with its zone, so write '"
                            + typed
                            + "' without it");
        }
        String name = host(typed);
        if (NodeFolder.of(name).equals(AdminFolder.NAME)) {
            throw new UsageProblem(
                    "'admin' is the administrator's folder; give that node's full name or its address");
        }
        return name;
    }

    /** The same for a name that gets no folder. */
    static String host(String typed) {
        byte[] address = NetUtil.createByteArrayFromIpAddressString(typed);
        if (address != null && !typed.contains("%")) {
            return NetUtil.bytesToIpAddress(address);
        }
        String name = typed.toLowerCase(Locale.ROOT);
        if (NUMBERS.matcher(name).matches()
                || !Stream.of(name.split("\\.", -1)).allMatch(LABEL.asMatchPredicate())) {
            throw new UsageProblem(
                    "'"
                            + typed
                            + "' must be an IP address, or a host name of letters, digits, '-' and '.', without a port");
        }
        return name;
    }
}
