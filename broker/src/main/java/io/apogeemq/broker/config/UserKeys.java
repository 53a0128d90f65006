package io.apogeemq.broker.config;

import io.apogeemq.common.config.ConfigKey;

/** Settings of where a broker's users come from, and how their passwords are kept. */
public final class UserKeys {
    public static final ConfigKey PLAIN_ACL_FILE =
            ConfigKey.path("plainAclFile")
                    .defaultShownAs("conf/plain_acl.yml")
                    .means(
                            "the accounts for aclEnable; the YAML files in the folder acl beside it are read too")
                    .build();
    public static final ConfigKey MIGRATE_AUTH_FROM_V1_ENABLED =
            ConfigKey.string("migrateAuthFromV1Enabled")
                    .defaultsTo("false")
                    .means(
                            "true, with authenticationEnabled in place of aclEnable: the accounts of plainAclFile"
                                    + " are users, and enter the broker's table with its next change")
                    .build();
    public static final ConfigKey PASSWORD_KEY_FILE =
            ConfigKey.path("passwordKeyFile")
                    .means(
                            "a file outside the store with the key that users' passwords are encrypted with, the"
                                    + " same on master and slaves; by default keys are derived from"
                                    + " innerClientAuthenticationCredentials and initAuthenticationUser")
                    .build();

    private UserKeys() {}

    /** All keys, in the order of the reference. */
    static ConfigKey[] all() {
        return new ConfigKey[] {PLAIN_ACL_FILE, MIGRATE_AUTH_FROM_V1_ENABLED, PASSWORD_KEY_FILE};
    }
}
