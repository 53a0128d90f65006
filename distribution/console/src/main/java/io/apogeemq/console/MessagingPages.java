package io.apogeemq.console;

import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.console.deadletter.DeadLetterGroupsPage;
import io.apogeemq.console.deadletter.DeadLetterPages;
import io.apogeemq.console.frame.Cached;
import io.apogeemq.console.frame.Site;
import io.apogeemq.console.group.GroupChanges;
import io.apogeemq.console.group.GroupDirectory;
import io.apogeemq.console.group.GroupListPage;
import io.apogeemq.console.group.GroupPages;
import io.apogeemq.console.group.GroupPauses;
import io.apogeemq.console.group.ResetPages;
import io.apogeemq.console.group.SkipPages;
import io.apogeemq.console.message.LiteTopicPages;
import io.apogeemq.console.message.MessageFinder;
import io.apogeemq.console.message.MessagePages;
import io.apogeemq.console.message.SearchPages;
import io.apogeemq.console.message.SendPages;
import io.apogeemq.console.message.TailPages;
import io.apogeemq.console.pending.CopyJobPages;
import io.apogeemq.console.pending.TimerPages;
import io.apogeemq.console.pending.TransactionPages;
import io.apogeemq.console.roster.Roster;
import java.util.List;

/** The list of the features about messages and their consumers. */
final class MessagingPages {
    private MessagingPages() {}

    static void declare(
            Site site, AdminClient admin, Roster roster, Cached<GroupDirectory> groups) {
        List.of("message", "group", "deadletter", "pending", "change").forEach(site::texts);
        site.asset("messaging.css");
        site.asset("tail.js");
        site.asset("expand.js");
        site.asset("selection.js");

        var finder = new MessageFinder(admin, roster);
        new SearchPages(site, finder);
        new TailPages(site, admin, roster);
        new LiteTopicPages(site, admin, roster);
        new SendPages(site, admin);
        new MessagePages(site, admin, roster, finder);

        new GroupListPage(site, groups);
        new GroupPages(site, admin, roster, groups);
        new GroupChanges(site, admin, roster, groups);
        new GroupPauses(site, admin, roster, groups);
        new SkipPages(site, admin);
        new ResetPages(site, admin, roster, groups);

        new DeadLetterGroupsPage(site, admin, roster.fanout(), finder, groups);
        new DeadLetterPages(site, admin, roster, finder, groups);

        new TimerPages(site, admin, roster);
        new TransactionPages(site, admin, roster, finder);
        new CopyJobPages(site, admin, roster);
    }
}
