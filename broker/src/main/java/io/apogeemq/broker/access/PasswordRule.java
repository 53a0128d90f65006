package io.apogeemq.broker.access;

import io.apogeemq.broker.config.LiveConfig;
import io.apogeemq.common.access.Secret;
import io.apogeemq.remoting.access.AccessKeys;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.user.UserRequestHeader;

/** Warns of a short new password, and refuses one below {@code minPasswordLength}. Threads: safe for any thread. */
record PasswordRule(LiveConfig live) {
    private static final int ADVISED_LENGTH = 12;

    /**
     * Returns a warning, or an empty text. A password that the user has already, or brings from another broker, is not new.
     *
     * @throws RequestRefused if it is too short
     */
    String check(RemotingCommand request, UserDirectory.View view, String user, String password) {
        boolean isKnown =
                view.rules()
                        .user(user)
                        .filter(it -> it.secrets().contains(Secret.of(password)))
                        .isPresent();
        if (isKnown || request.fields().has(UserRequestHeader.IMPORTED)) {
            return "";
        }
        int length = password.codePointCount(0, password.length());
        int least = live.values().intOf(AccessKeys.MIN_PASSWORD_LENGTH);
        if (length < least) {
            throw RequestRefused.invalid(
                    "the password of user '%s' needs at least %d characters, unless you lower %s; 'openssl rand -hex %d' makes one"
                            .formatted(
                                    user,
                                    least,
                                    AccessKeys.MIN_PASSWORD_LENGTH.name(),
                                    Math.max(16, least)));
        }
        return length < ADVISED_LENGTH
                ? "the password of user '%s' is easy to guess; use at least %d characters"
                        .formatted(user, ADVISED_LENGTH)
                : "";
    }
}
