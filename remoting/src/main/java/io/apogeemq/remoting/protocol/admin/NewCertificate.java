package io.apogeemq.remoting.protocol.admin;

import io.apogeemq.remoting.json.BoundBody;

/**
 * Body of INSTALL_CERTIFICATE (30135), which has no header.
 *
 * @param host the name under which the server is reached
 * @param certifiedKey PEM: the key, its certificate and their issuers
 * @param authorities PEM: a server takes from them only later certificates of those that it trusts
 * @param checkOnly whether the server only says if it would take them
 */
public record NewCertificate(
        String host, String certifiedKey, String authorities, boolean checkOnly)
        implements BoundBody {
    public static final int MAX_BYTES = 1 << 20;

    /** Leaves out the key. */
    @Override
    public String toString() {
        return "a certificate for " + host;
    }
}
