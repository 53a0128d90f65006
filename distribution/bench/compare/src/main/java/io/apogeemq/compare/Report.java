package io.apogeemq.compare;

import static io.apogeemq.compare.method.Figure.number;

import com.alibaba.fastjson2.JSON;
import io.apogeemq.compare.method.Ratio;
import io.apogeemq.compare.method.Result;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;

/** A result with all that a reader needs to judge it. */
public record Report(
        String scenario, String load, String ours, String rival, String conditions, Result result) {
    static Report read(Path file) throws IOException {
        return JSON.parseObject(Files.readString(file), Report.class);
    }

    void write(Path file) throws IOException {
        Files.writeString(file, JSON.toJSONString(this));
    }

    String markdown() {
        StringBuilder text =
                new StringBuilder(
                        """
                ## %s

                - Load: %s.
                - Ours: %s.
                - Rival: %s.
                - %s.

                | | rival | ours | ours / rival | range | verdict |
                |---|---|---|---|---|---|
                """
                                .formatted(scenario, load, ours, rival, conditions));
        for (Ratio ratio : result.ratios()) {
            text.append(
                    "| %s | %s | %s | %s | %s–%s | %s |\n"
                            .formatted(
                                    ratio.figure().title(),
                                    number(ratio.rival()),
                                    number(ratio.ours()),
                                    number(ratio.median()),
                                    number(ratio.lowest()),
                                    number(ratio.highest()),
                                    verdict(ratio)));
        }
        text.append('\n');
        result.doubts().forEach(doubt -> text.append(doubt).append('\n'));
        result.faults().forEach(fault -> text.append("INVALID: ").append(fault).append('\n'));
        return text.toString();
    }

    private String verdict(Ratio ratio) {
        if (!result.faults().isEmpty()) {
            return "invalid";
        }
        return Double.isFinite(ratio.median())
                ? ratio.verdict().name().toLowerCase(Locale.ROOT)
                : "none";
    }
}
