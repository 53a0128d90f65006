package io.apogeemq.console.session;

import io.apogeemq.common.access.Credentials;
import io.apogeemq.console.api.NoInput;
import io.apogeemq.console.frame.Call;
import io.apogeemq.console.frame.Site;
import io.apogeemq.http.Parameters;
import io.apogeemq.http.Request;
import io.apogeemq.http.Response;
import java.util.Optional;
import java.util.regex.Pattern;

/** The form by which a browser gets a session, and the end of that. */
public final class SignInPages {
    static final String PATH = "/sign-in";

    /** A path of this console, which no browser takes for another host. */
    private static final Pattern LOCAL = Pattern.compile("/(?![/\\\\])[!-~]*");

    /**
     * What the form shows.
     *
     * @param next where to go afterwards
     * @param problem the key of a text; empty at first
     * @param isExposed whether the password would cross a network unencrypted
     */
    public record Form(String next, String problem, boolean isExposed, boolean hasNewPassword) {}

    private final Entrance entrance;
    private final SessionCookie cookie;

    SignInPages(Site site, Entrance entrance, SessionCookie cookie) {
        this.entrance = entrance;
        this.cookie = cookie;
        site.texts("session");
        site.door("GET", PATH, call -> form(call, 200, call.request().query(), ""));
        site.door("POST", PATH, this::signIn);
        site.door("POST", "/sign-out", this::signOut);
    }

    /** Reads the body alone: a URL ends up in logs. */
    private Response signIn(Call call) {
        Request request = call.request();
        Parameters fields = request.form();
        Optional<Credentials> given =
                Entrance.credentials(
                        fields.first("name").orElse("").strip(),
                        fields.first("password").orElse(""));
        String token = cookie.newToken();
        return entrance.admit(
                request,
                given,
                token,
                desk -> {
                    cookie.read(request).ifPresent(entrance::end);
                    return cookie.set(request, Response.redirect(next(fields)), token);
                },
                no -> form(call, no.status(), fields, "session.refused." + no.status()));
    }

    private Response signOut(Call call) {
        cookie.read(call.request()).ifPresent(entrance::end);
        return cookie.set(call.request(), Response.redirect(PATH), "");
    }

    private Response form(Call call, int status, Parameters given, String problem) {
        Request request = call.request();
        if (!call.visitor().maySignIn()) {
            return Response.redirect("/");
        }
        boolean isExposed =
                !SessionCookie.usesTls(request) && !request.peer().getAddress().isLoopbackAddress();
        return call.page(
                status,
                "session/signIn.jte",
                new NoInput(),
                new Form(next(given), problem, isExposed, given.first("changed").isPresent()));
    }

    private static String next(Parameters given) {
        return given.first("next").filter(LOCAL.asMatchPredicate()).orElse("/");
    }
}
