package io.apogeemq.broker.query;

import static io.apogeemq.broker.feature.Roles.ANY_ROLE;
import static io.apogeemq.broker.feature.RunsOn.ADMIN;
import static io.apogeemq.remoting.code.RequestCode.QUERY_MESSAGE;
import static io.apogeemq.remoting.code.RequestCode.VIEW_MESSAGE_BY_ID;

import io.apogeemq.broker.feature.FeatureHost;
import io.apogeemq.broker.redelivery.SourceRecord;
import io.apogeemq.broker.state.StateFeature;
import io.apogeemq.store.append.HostAddress;
import io.apogeemq.store.query.KeyQuery;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;

/** Finds messages by id or by key. */
public final class QueryFeature {
    /** @param master the one that this slave is connected to */
    public QueryFeature(
            FeatureHost host,
            StateFeature state,
            Supplier<Optional<String>> master,
            BiFunction<KeyQuery, SearchGaps, List<SourceRecord>> delayed,
            Function<SourceRecord, Optional<byte[]>> delivered) {
        Supplier<HostAddress> present = () -> PresentHost.of(host, master.get());
        var byId = new ViewMessageProcessor(host.store(), state.journal(), present, delivered);
        var byKey = new QueryMessageProcessor(host.store(), state.journal(), present, delayed);
        host.serve(
                VIEW_MESSAGE_BY_ID,
                host.ifConfirmed(byId::view),
                ViewMessageProcessor.PERMISSION,
                ADMIN,
                ANY_ROLE);
        host.serve(
                QUERY_MESSAGE,
                host.ifConfirmed(byKey::query),
                QueryMessageProcessor.PERMISSION,
                ADMIN,
                ANY_ROLE);
    }
}
