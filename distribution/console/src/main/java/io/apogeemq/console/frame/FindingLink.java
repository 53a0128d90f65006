package io.apogeemq.console.frame;

import io.apogeemq.admin.cluster.About;
import io.apogeemq.admin.diagnosis.finding.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A link from a finding to a page that shows or mends it.
 *
 * @param list the first segment of the path, which also names its icon
 * @param name of the group, topic or broker; empty for a list
 * @param tab a page below that of the name; usually empty
 */
public record FindingLink(String list, String name, String tab, Link link) {
    /**
     * The links of a finding, the most useful first, and at least one. They follow from what it is about.
     * A kind is named here only if it has a better page, or if its subject has none.
     */
    public static List<FindingLink> of(Kind kind, About about) {
        List<FindingLink> links = new ArrayList<>();
        switch (kind) {
            case DEAD_LETTERS_GROWING, OPEN_DEAD_LETTERS -> links.add(to("dlq", about.group(), ""));
            case OLD_TRANSACTIONS -> links.add(to("transactions", "", ""));
            case UNLIKE_USERS, OLD_PASSWORD, CLIENT_REFUSED -> links.add(to("users", "", ""));
            case UNKNOWN_GROUP -> links.add(to("groups", "", ""));
            case UNKNOWN_TOPIC -> links.add(to("topics", "", ""));
            case LIMITED_NAMESERVER, PARTLY_CHECKED, NO_BROKER, REPLICA_SET_GONE, NO_MASTER ->
                    links.add(to("servers", "", ""));
            default -> {}
        }
        if (!about.group().isEmpty() && kind != Kind.UNKNOWN_GROUP) {
            links.add(to("groups", about.group(), groupTab(kind)));
        }
        if (!about.topic().isEmpty() && kind != Kind.UNKNOWN_TOPIC) {
            links.add(to("topics", about.topic(), topicTab(kind)));
        }
        if (about.brokerName().isEmpty() && !about.address().isEmpty() && links.isEmpty()) {
            links.add(to("servers", "", ""));
        } else if (!about.brokerName().isEmpty() && kind != Kind.REPLICA_SET_GONE) {
            links.add(toBroker(about, brokerTab(kind)));
        }
        return links.isEmpty() ? List.of(to("brokers", "", "")) : List.copyOf(links);
    }

    private static String groupTab(Kind kind) {
        return switch (kind) {
            case DUPLICATE_CLIENT_ID,
                    DIFFERENT_SUBSCRIPTIONS,
                    FILTER_MATCHES_NOTHING,
                    IDLE_MEMBERS,
                    QUEUE_LOCKED,
                    QUEUES_NOT_PULLED ->
                    "members";
            case CONSUMPTION_DISABLED, GROUP_MISSING, OVER_QUOTA, MISSING_SETTINGS -> "settings";
            default -> "";
        };
    }

    private static String topicTab(Kind kind) {
        return switch (kind) {
            case TOPIC_NOT_READABLE, TOPIC_NOT_WRITABLE, UNREADABLE_QUEUES, MISSING_SETTINGS ->
                    "settings";
            default -> "";
        };
    }

    private static String brokerTab(Kind kind) {
        return switch (kind) {
            case UNLIKE_SETTINGS,
                    OPEN_ACCESS,
                    ACCESS_LOG_ONLY,
                    UNLIKE_ACCESS,
                    CERTIFICATE_EXPIRING,
                    CERTIFICATE_INCOMPLETE,
                    DISK_FILLING ->
                    "settings";
            case SENDS_REFUSED,
                    SERVER_UNWELL,
                    ARCHIVE_FAILS,
                    FOREIGN_OBJECTS,
                    STORE_DAMAGED,
                    MESSAGES_LOST,
                    DISK_FULL,
                    RULES_NOT_LOADED ->
                    "status";
            default -> "";
        };
    }

    private static FindingLink toBroker(About about, String tab) {
        Link link = to("brokers", about.brokerName(), tab).link();
        return new FindingLink(
                "brokers",
                about.brokerName(),
                tab,
                link.with("address", tab.isEmpty() ? "" : about.address()));
    }

    private static FindingLink to(String list, String name, String tab) {
        String[] segments =
                Stream.of(list, name, tab).filter(it -> !it.isEmpty()).toArray(String[]::new);
        return new FindingLink(list, name, tab, Link.to(segments));
    }

    /** For a visitor who may see all lists, but perhaps not the pages of this group. */
    public Link forOnlooker() {
        return List.of("groups", "dlq").contains(list) && !name.isEmpty()
                ? Link.to(list).with("q", name)
                : link;
    }

    /** Such as "Consumer groups › billing › Settings". */
    public String text(Ui ui) {
        return Stream.of(ui.t("nav." + list), name, tab.isEmpty() ? "" : ui.t("nav.tab." + tab))
                .filter(it -> !it.isEmpty())
                .collect(Collectors.joining(" › "));
    }
}
