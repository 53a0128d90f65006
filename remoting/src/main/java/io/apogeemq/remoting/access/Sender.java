package io.apogeemq.remoting.access;

import io.apogeemq.common.access.AccessRules;
import io.apogeemq.common.access.IpAddress;
import io.apogeemq.common.access.Secret;
import io.apogeemq.common.access.User;

/**
 * Who sent a request, as far as that is proven.
 *
 * @param name the user or server; empty if there is none, or its signature is wrong
 * @param secret with which it signed; null if it did not
 * @param address of the client, also if the gateway has forwarded the request
 * @param hasOldPassword whether the secret is the previous one of a rotation
 */
record Sender(
        Proof proof,
        String name,
        Secret secret,
        IpAddress address,
        boolean isForwarded,
        boolean hasOldPassword) {

    Sender(Proof proof, String name, Secret secret, IpAddress address, boolean isForwarded) {
        this(proof, name, secret, address, isForwarded, false);
    }

    /** Why the server takes the request. */
    enum Proof {
        /** The request needs no right, and its sender has none. */
        NONE,
        /** Nobody asks: access control is off, or has the request on its whitelist. */
        NOT_ASKED,
        /** It would be refused, but access control only logs. That holds until the mode ends. */
        TOLERATED,
        /** It comes from one of {@code trustedServerAddresses}. */
        SERVER_ADDRESS,
        /** It comes from a white address of {@code plain_acl.yml}. */
        WHITE_ADDRESS,
        /** It is signed with the inner credentials. */
        SERVER,
        /** It is signed by a user, or names one and comes from a white address of that user. */
        USER
    }

    static Sender nameless(Proof proof, IpAddress address, boolean isForwarded) {
        return new Sender(proof, "", null, address, isForwarded);
    }

    /** The user as these rules know it; null if they would not accept the same request again. */
    User userIn(AccessRules rules) {
        User user = rules.user(name).orElse(null);
        if (user == null || !user.isEnabled()) {
            return null;
        }
        if (secret == null) {
            return user.whiteAddresses().contains(address) ? user : null;
        }
        return hasSecret(user) ? user : null;
    }

    @SuppressWarnings("ReferenceEquality") // the usual case, without copying the bytes
    private boolean hasSecret(User user) {
        for (int i = 0; i < user.secrets().size(); i++) {
            if (user.secrets().get(i) == secret) {
                return true;
            }
        }
        return user.secrets().contains(secret);
    }
}
