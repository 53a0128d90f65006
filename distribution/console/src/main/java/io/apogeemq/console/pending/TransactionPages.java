package io.apogeemq.console.pending;

import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.BrokerNode;
import io.apogeemq.client.admin.LocatedMessage;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.console.api.Doc;
import io.apogeemq.console.api.Required;
import io.apogeemq.console.frame.Call;
import io.apogeemq.console.frame.Link;
import io.apogeemq.console.frame.Site;
import io.apogeemq.console.message.Found;
import io.apogeemq.console.message.MessageFinder;
import io.apogeemq.console.message.MessageRow;
import io.apogeemq.console.message.Search;
import io.apogeemq.console.roster.Roster;
import io.apogeemq.http.HttpError;
import io.apogeemq.remoting.protocol.transaction.OpenTransaction;
import io.apogeemq.remoting.protocol.transaction.OpenTransactionList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** Transactions that no producer has ended: the open ones, and those that a broker gave up. */
public final class TransactionPages {
    private static final int GIVEN_UP_PER_PAGE = 50;

    /** The open transactions of a broker, the oldest first. */
    public record OnBroker(
            String brokerName, long open, List<OpenTransaction> transactions, OptionalLong next) {}

    /** The open transactions of each master. */
    public record Listing(List<OnBroker> brokers, List<String> problems) {}

    /** A page of the transactions that were given up. */
    public record GivenUpQuery(@Doc("'next' of the previous page") String before) {}

    /** Names a transaction that was given up. */
    public record Resume(@Required String offsetMsgId) {}

    private final AdminClient admin;
    private final Roster roster;
    private final MessageFinder finder;

    public TransactionPages(Site site, AdminClient admin, Roster roster, MessageFinder finder) {
        this.admin = admin;
        this.roster = roster;
        this.finder = finder;
        site.view("/transactions", Part.class, Listing.class, this::open)
                .page("pending/transactions.jte")
                .api("List transactions that are neither committed nor rolled back");
        site.view("/transactions/given-up", GivenUpQuery.class, Found.class, this::givenUp)
                .readingMessages()
                .page("pending/givenUp.jte")
                .api("List transactions that brokers gave up after their last check");
        site.action("/transactions/resume", Resume.class, Resume.class, this::resume)
                .form((in, out) -> Link.to("transactions").done("pending.resumed"))
                .api("Ask the producer again about a transaction that was given up");
    }

    private Listing open(Call call, Part part) {
        var answers = part.masters(roster).ask(broker -> on(broker, part)).requireAny();
        return new Listing(answers.values(), answers.problems());
    }

    private OnBroker on(BrokerNode broker, Part part) {
        OpenTransactionList list =
                admin.transactions().oldest(broker.address(), part.from(), part.limit());
        return new OnBroker(
                broker.brokerName(),
                list.open(),
                list.transactions(),
                list.nextOffset() == OpenTransactionList.END
                        ? OptionalLong.empty()
                        : OptionalLong.of(list.nextOffset()));
    }

    private Found givenUp(Call call, GivenUpQuery query) {
        String topic = TopicName.TRANSACTION_CHECK_EXHAUSTED;
        if (admin.topics().findRoute(topic).isEmpty()) {
            return new Found(List.of(), 0, Optional.empty(), roster.all().missing());
        }
        Found found =
                finder.scan(
                        Search.of(
                                call,
                                topic,
                                it -> true,
                                "",
                                "",
                                query.before(),
                                GIVEN_UP_PER_PAGE));
        List<MessageRow> left =
                finder.withStates(found.messages()).stream()
                        .filter(
                                row ->
                                        row.states().stream()
                                                .allMatch(
                                                        it ->
                                                                it.copyId()
                                                                        .equals(row.offsetMsgId())))
                        .toList();
        return new Found(left, found.scanned(), found.next(), found.problems());
    }

    private Resume resume(Call call, Resume resume) {
        LocatedMessage half =
                finder.at(resume.offsetMsgId())
                        .orElseThrow(
                                () ->
                                        new HttpError(
                                                404,
                                                call.ui()
                                                        .t(
                                                                "message.notFound",
                                                                resume.offsetMsgId())));
        admin.transactions()
                .resume(admin.cluster().master(half.brokerName()).address(), resume.offsetMsgId());
        return resume;
    }
}
