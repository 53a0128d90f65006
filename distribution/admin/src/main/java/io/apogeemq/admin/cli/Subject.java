package io.apogeemq.admin.cli;

/** Command categories: the headings of the help text. */
public enum Subject {
    TOPICS("Topics"),
    GROUPS("Consumer groups"),
    CLUSTER("Cluster and brokers"),
    NAME_SERVERS("NameServers and controllers"),
    USERS("Users and their rights"),
    METADATA("Topics and groups in files"),
    SCALING("Peaks, backlog and growth"),
    MESSAGES("Messages"),
    MEASURING("Measuring");

    private final String title;

    Subject(String title) {
        this.title = title;
    }

    String title() {
        return title;
    }
}
