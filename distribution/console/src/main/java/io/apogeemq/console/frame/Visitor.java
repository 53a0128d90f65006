package io.apogeemq.console.frame;

import java.util.function.BooleanSupplier;

/**
 * Who makes a request.
 *
 * @param name of the user who has signed in; empty for nobody
 * @param maySignIn whether the cluster knows users
 * @param isPresent turns false when the visitor may no longer be served, which ends a stream
 */
public record Visitor(String name, Policy policy, boolean maySignIn, BooleanSupplier isPresent) {
    public boolean isSignedIn() {
        return !name.isEmpty();
    }
}
