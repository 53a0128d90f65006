package io.apogeemq.console.message;

import io.apogeemq.broker.filter.sql.SqlFilter;
import io.apogeemq.common.error.MqException;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.message.TagExpression;
import io.apogeemq.console.frame.Policy;
import io.apogeemq.http.HttpError;
import io.apogeemq.store.read.PropertyFilter;
import java.util.function.Predicate;

/** Conditions on messages, written as in a subscription. An empty one accepts all. */
final class MessageFilter {
    private MessageFilter() {}

    /** Refuses conditions that would reveal content which the policy hides. */
    static Predicate<MessageExt> allowed(Policy policy, String key, String tags, String sql) {
        if (!key.isEmpty() || !sql.isBlank()) {
            policy.requireContent();
        }
        return of(key, tags.strip(), sql.strip());
    }

    /** The result is confined to one thread. */
    static Predicate<MessageExt> of(String key, String tags, String sql) {
        TagExpression tagExpression = tags(tags);
        PropertyFilter properties = sql(sql);
        return message ->
                (key.isEmpty() || message.keys().contains(key))
                        && (tagExpression.matchesAll()
                                || message.tags().filter(tagExpression::matchesTag).isPresent())
                        && (sql.isEmpty() || accepts(properties, message));
    }

    private static boolean accepts(PropertyFilter filter, MessageExt message) {
        byte[] properties = message.properties().encodeToBytes();
        return filter.accepts(properties, properties.length);
    }

    private static TagExpression tags(String text) {
        try {
            return text.isEmpty() ? TagExpression.ALL : TagExpression.parse(text);
        } catch (MqException e) {
            throw new HttpError(400, "tag: " + e.getMessage());
        }
    }

    private static PropertyFilter sql(String text) {
        try {
            return text.isEmpty() ? PropertyFilter.ALL : SqlFilter.compile(text).propertyFilter();
        } catch (MqException e) {
            throw new HttpError(400, "sql: " + e.getMessage());
        }
    }
}
