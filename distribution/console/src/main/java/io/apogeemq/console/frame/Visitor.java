package io.apogeemq.console.frame;

import java.util.function.BooleanSupplier;

/**
 * Who makes a request.
 *
 * @param name of the user who has signed in; empty for nobody
 * @param maySignIn whether the cluster knows users
 * @param reach what the brokers show to it
 * @param isPresent turns false when the visitor may no longer be served, which ends a stream
 */
public record Visitor(
        String name, Policy policy, boolean maySignIn, Reach reach, BooleanSupplier isPresent) {

    /** Decides only which links a page has. The brokers check every request. */
    public enum Reach {
        /** The topics and groups on which it has a right. */
        OWN,
        CLUSTER,
        /** Also the users and the internal topics. */
        ALL
    }

    public Visitor(String name, Policy policy, boolean maySignIn, BooleanSupplier isPresent) {
        this(name, policy, maySignIn, Reach.ALL, isPresent);
    }

    public boolean isLimited() {
        return reach == Reach.OWN;
    }

    /** Whether the pages of a list, such as {@code brokers}, or of a tab would show it anything. */
    public boolean mayOpen(String pages) {
        return switch (pages) {
            case "brokers", "servers", "copy-jobs", "producers" -> reach != Reach.OWN;
            case "users", "given-up" -> reach == Reach.ALL;
            default -> true;
        };
    }

    public boolean isSignedIn() {
        return !name.isEmpty();
    }
}
