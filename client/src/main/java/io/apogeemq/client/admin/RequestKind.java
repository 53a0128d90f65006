package io.apogeemq.client.admin;

import io.apogeemq.remoting.code.RequestCode;
import java.util.regex.Pattern;

/** What may be done with a request that has failed. An unknown one gets the most careful kind. */
enum RequestKind {
    /** It reads the state of one server. */
    READ,
    /** It reads what a replica set shares, so the next master can answer. */
    SHARED_READ,
    /** It sets shared state to a value, so a second one changes nothing more. */
    SHARED_SETTING,
    /** It changes shared state, and a second one could skip messages or report a wrong result. */
    SHARED_STEP,
    OTHER;

    private static final Pattern READING =
            Pattern.compile("(GET|LIST|QUERY|VIEW|SEARCH|PREVIEW|EXPLAIN)_.*");

    static RequestKind of(int code) {
        return switch (code) {
            case RequestCode.AUTH_GET_ACL,
                    RequestCode.AUTH_GET_USER,
                    RequestCode.AUTH_LIST_ACL,
                    RequestCode.AUTH_LIST_USER,
                    RequestCode.GET_ALL_SUBSCRIPTIONGROUP_CONFIG,
                    RequestCode.GET_ALL_TOPIC_CONFIG,
                    RequestCode.GET_GROWTH_PLANS,
                    RequestCode.GET_SETTINGS,
                    RequestCode.GET_SUBSCRIPTIONGROUP_CONFIG,
                    RequestCode.GET_SYSTEM_TOPIC_LIST_FROM_BROKER,
                    RequestCode.GET_TOPIC_CONFIG,
                    RequestCode.PREVIEW_CLONE_OFFSET,
                    RequestCode.PREVIEW_FREE_DISK,
                    RequestCode.PREVIEW_RESET_OFFSET,
                    RequestCode.PREVIEW_TOPIC_DELETION,
                    RequestCode.PREVIEW_TOPIC_UPDATE ->
                    SHARED_READ;
            case RequestCode.AUTH_CREATE_ACL,
                    RequestCode.AUTH_CREATE_USER,
                    RequestCode.AUTH_DELETE_ACL,
                    RequestCode.AUTH_DELETE_USER,
                    RequestCode.AUTH_UPDATE_USER,
                    RequestCode.DELETE_KV_CONFIG,
                    RequestCode.DELETE_SUBSCRIPTIONGROUP,
                    RequestCode.DELETE_TOPIC_IN_BROKER,
                    RequestCode.DELETE_TOPIC_IN_NAMESRV,
                    RequestCode.IMPORT_USER,
                    RequestCode.PUT_KV_CONFIG,
                    RequestCode.PUT_SETTINGS,
                    RequestCode.REMOVE_SETTING,
                    RequestCode.ROTATE_PASSWORD,
                    RequestCode.SET_MESSAGE_REQUEST_MODE,
                    RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP,
                    RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP_LIST,
                    RequestCode.UPDATE_AND_CREATE_TOPIC,
                    RequestCode.UPDATE_AND_CREATE_TOPIC_LIST,
                    RequestCode.UPDATE_AND_GET_GROUP_FORBIDDEN ->
                    SHARED_SETTING;
            case RequestCode.CLONE_GROUP_OFFSET,
                    RequestCode.DISMISS_DEAD_LETTERS,
                    RequestCode.DROP_RETRIES,
                    RequestCode.FREE_DISK,
                    RequestCode.INVOKE_BROKER_TO_RESET_OFFSET,
                    RequestCode.SKIP_MESSAGE ->
                    SHARED_STEP;
            default -> READING.matcher(RequestCode.nameOf(code)).matches() ? READ : OTHER;
        };
    }

    boolean isShared() {
        return this != READ && this != OTHER;
    }

    /** Whether it may be sent again although the first one may have taken effect. */
    boolean isRepeatable() {
        return this != SHARED_STEP && this != OTHER;
    }
}
