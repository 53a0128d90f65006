package io.apogeemq.console.frame;

import io.apogeemq.http.Request;
import io.apogeemq.http.Response;
import java.time.DateTimeException;
import java.time.ZoneId;
import java.util.Optional;

/**
 * How a visitor wants to see pages. The browser keeps this in cookies.
 *
 * @param theme {@code light}, {@code dark}, or empty for that of the system
 */
record Preferences(Language language, ZoneId zone, String theme) {

    static Preferences of(Request request) {
        return new Preferences(
                chosenLanguage(request)
                        .or(() -> cookie(request, "lang").flatMap(Language::firstIn))
                        .or(() -> request.header("Accept-Language").flatMap(Language::firstIn))
                        .orElse(Language.ENGLISH),
                cookie(request, "zone").map(Preferences::zone).orElse(ZoneId.systemDefault()),
                cookie(request, "theme").filter(it -> it.matches("light|dark")).orElse(""));
    }

    /** Makes a language that the URL of a page asks for last. */
    static Response keepChoice(Request request, Response response) {
        return chosenLanguage(request)
                .filter(language -> !request.path().startsWith("/api/"))
                .map(it -> "apogee-lang=" + it.code() + "; Path=/; Max-Age=31536000; SameSite=Lax")
                .map(cookie -> response.withHeader("Set-Cookie", cookie))
                .orElse(response);
    }

    private static Optional<Language> chosenLanguage(Request request) {
        return Language.firstIn(request.target().replaceFirst("^.*?(?:[?&]lang=(\\w*).*)?$", "$1"));
    }

    private static ZoneId zone(String id) {
        try {
            return ZoneId.of(id);
        } catch (DateTimeException unknownToThisJava) {
            return ZoneId.systemDefault();
        }
    }

    private static Optional<String> cookie(Request request, String name) {
        String start = "apogee-" + name + "=";
        for (String cookie : request.header("Cookie").orElse("").split("[;,] *", -1)) {
            if (cookie.startsWith(start)) {
                return Optional.of(cookie.substring(start.length()));
            }
        }
        return Optional.empty();
    }
}
