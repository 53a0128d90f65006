package io.apogeemq.e2e.failover;

/** What a company has on its cluster. Each team has a user, a client, three topics and a group for each topic. */
record CompanySize(int teams) {
    static final int QUEUES = 4;
    static final int TOPICS_PER_TEAM = 3;
    static final String PASSWORD = "the password of all teams";

    int topics() {
        return teams * TOPICS_PER_TEAM;
    }

    int timers() {
        return teams * 1000;
    }

    static String user(int team) {
        return "team" + team;
    }

    static String topic(int number) {
        return user(number / TOPICS_PER_TEAM) + "-events-" + number % TOPICS_PER_TEAM;
    }

    static String group(int topic) {
        return topic(topic) + "-readers";
    }

    /** For {@code mqadmin apply}, like the next two. */
    String topicsYaml() {
        var yaml = new StringBuilder("topics:\n");
        for (int i = 0; i < topics(); i++) {
            yaml.append("  %s: {queues: %d}\n".formatted(topic(i), QUEUES));
        }
        return yaml.toString();
    }

    String groupsYaml() {
        var yaml = new StringBuilder("groups:\n");
        for (int i = 0; i < topics(); i++) {
            yaml.append("  %s: {retryMaxTimes: 5}\n".formatted(group(i)));
        }
        return yaml.toString();
    }

    String usersYaml(String passwordFile) {
        var yaml = new StringBuilder("users:\n");
        for (int team = 0; team < teams; team++) {
            yaml.append(
                    """
                      %1$s:
                        passwordFile: %2$s
                        rules:
                          - {resource: "Topic:%1$s-*", actions: [Pub, Sub]}
                          - {resource: "Topic:%3$s-*", actions: [Pub]}
                          - {resource: "Group:%1$s-*", actions: [Sub]}
                    """
                            .formatted(user(team), passwordFile, user((team + teams - 1) % teams)));
        }
        return yaml.toString();
    }
}
