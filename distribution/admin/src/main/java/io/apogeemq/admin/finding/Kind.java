package io.apogeemq.admin.finding;

import java.util.Locale;

/** What can be found. Among findings of one severity, causes come before their effects. */
public enum Kind {
    NODE_DOWN,
    NODE_SICK,
    LINK_BROKEN,
    NODES_CHANGING,
    NAMESERVER_UNREACHABLE,
    NAMESERVERS_DISAGREE,
    LIMITED_NAMESERVER,
    PARTLY_CHECKED,
    NODE_WAITING,
    NODE_UNMARKED,
    LOGS_UNDECIDED,
    NO_BROKER,
    BROKER_UNREACHABLE,
    CONTROLLER_UNREACHABLE,
    REPLICA_SET_GONE,
    NO_MASTER,
    GATEWAY_GONE,
    SERVER_UNWELL,
    SERVER_SLOW,
    RESTART_WOULD_FAIL,
    SENDS_REFUSED,
    TOPIC_NOT_WRITABLE,
    SLAVE_OUT_OF_SYNC,
    ZONES_UNSAFE,
    SITE_REPLACED,
    STANDBY_MISSING,
    STANDBY_NOT_READY,
    RESTART_NEEDED,
    UNLIKE_SETTINGS,
    MISSING_SETTINGS,
    OPEN_ACCESS,
    ACCESS_LOG_ONLY,
    CLIENT_REFUSED,
    RULES_NOT_LOADED,
    UNLIKE_ACCESS,
    UNLIKE_USERS,
    OLD_PASSWORD,
    CERTIFICATE_EXPIRING,
    CERTIFICATE_INCOMPLETE,
    CLOCK_SKEW,
    ARCHIVE_FAILS,
    DISK_FULL,
    DISK_FILLING,
    STORE_DAMAGED,
    MESSAGES_LOST,
    FOREIGN_OBJECTS,
    MESSAGES_EXPIRING,
    DEAD_LETTERS_GROWING,
    OLD_TRANSACTIONS,
    FIFO_OUT_OF_ORDER,
    REQUESTS_REFUSED,
    GROUP_IN_TROUBLE,

    UNKNOWN_GROUP,
    NO_MEMBER,
    PAUSED,
    CONSUMPTION_DISABLED,
    DUPLICATE_CLIENT_ID,
    DIFFERENT_SUBSCRIPTIONS,
    UNKNOWN_TOPIC,
    TOPIC_NOT_READABLE,
    UNREADABLE_QUEUES,
    QUEUE_LOCKED,
    BLOCKED_QUEUE,
    BLOCKED_KEY,
    LISTENER_FAILS,
    FILTER_MATCHES_NOTHING,
    OVER_QUOTA,
    QUEUES_NOT_PULLED,
    TOO_SLOW,
    IDLE_MEMBERS,
    SET_ASIDE,
    OPEN_DEAD_LETTERS,
    RETRY_LIMIT,
    MISSING_FEATURE,
    MIGRATION_WAY,
    MIGRATION_STEP,
    SETTING_DIFFERS;

    /** The stable name in JSON and in the manual, such as {@code no-member}. */
    public String id() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** A few words without facts. */
    public String title(Locale language) {
        return Sentences.in(language).text(id() + ".title");
    }
}
