package io.apogeemq.console;

import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.console.frame.Cached;
import io.apogeemq.console.frame.Site;
import io.apogeemq.console.group.GroupDirectory;

/** The list of the features about messages and their consumers. */
final class MessagingPages {
    private MessagingPages() {}

    static void declare(Site site, AdminClient admin, Cached<GroupDirectory> groups) {}
}
