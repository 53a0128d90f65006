package io.apogeemq.witness;

import org.apache.rocketmq.acl.common.AclClientRPCHook;
import org.apache.rocketmq.acl.common.SessionCredentials;
import org.apache.rocketmq.remoting.RPCHook;

/** Who signs the requests of a client; nobody if the name is empty. */
record User(String name, String secret) {
    static final User NOBODY = new User("", "");

    /** From the words of a line such as {@code @user NAME SECRET}, or {@code @user} alone. */
    static User of(String[] words) {
        return words.length < 3 ? NOBODY : new User(words[1], words[2]);
    }

    /** Null for nobody, as the peer's constructors expect. */
    RPCHook hook() {
        return name.isEmpty() ? null : new AclClientRPCHook(new SessionCredentials(name, secret));
    }

    /** Clients of one instance name share the hook of the first, so each user needs a name. */
    String instanceSuffix() {
        return name.isEmpty() ? "" : "-" + name + "-" + Integer.toHexString(secret.hashCode());
    }
}
