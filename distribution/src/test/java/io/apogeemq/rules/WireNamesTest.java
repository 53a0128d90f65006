package io.apogeemq.rules;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.core.importer.Location;
import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.remoting.bind.RecordShape;
import io.apogeemq.remoting.bind.WireField;
import io.apogeemq.remoting.command.BoundHeader;
import io.apogeemq.remoting.json.BoundBody;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** The components of a bound record name its fields, so a rename must not pass in silence. */
class WireNamesTest {
    private static final Path PINNED = Path.of("src/test/resources/wire-names.txt");

    @Test
    void everyBoundFieldHasItsPinnedNameAndDefault() throws IOException {
        Set<String> declared = declaredFields();
        Set<String> pinned = new TreeSet<>(Files.readAllLines(PINNED));
        if (Boolean.getBoolean("docs.write")) {
            pinned.addAll(declared);
            Files.write(PINNED, pinned);
        }

        assertEquals(
                List.of(),
                pinned.stream().filter(it -> !declared.contains(it)).toList(),
                "peers and stored files use these fields: keep their names with @Wire.Name");
        assertEquals(
                List.of(),
                declared.stream().filter(it -> !pinned.contains(it)).toList(),
                "pin the new fields with -Dtest=WireNamesTest -Ddocs.write=true");
    }

    private static Set<String> declaredFields() {
        Set<String> lines = new TreeSet<>();
        describe(MessageQueue.class, lines);
        var importer =
                new ClassFileImporter()
                        .withImportOption(new ImportOption.DoNotIncludeTests())
                        .withImportOption(location -> !location.contains("-tests.jar"))
                        .withImportOption(WireNamesTest::mayBeBound);
        for (JavaClass type : importer.importPackages("io.apogeemq")) {
            if (type.isRecord()
                    && (type.isAssignableTo(BoundBody.class)
                            || type.isAssignableTo(BoundHeader.class))) {
                describe(type.reflect(), lines);
            }
        }
        return lines;
    }

    /** Importing all classes would take many seconds. */
    private static boolean mayBeBound(Location classFile) {
        try (InputStream in = classFile.asURI().toURL().openStream()) {
            return new String(in.readAllBytes(), ISO_8859_1).contains("/Bound");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void describe(Class<?> type, Set<String> lines) {
        String record = type.getName().substring(type.getPackageName().length() + 1);
        for (WireField field : RecordShape.of(type).fields()) {
            if (field.isInline()) {
                describe(field.type(), lines);
                continue;
            }
            lines.add(
                    record
                            + " "
                            + field.name()
                            + (field.isRequired() ? "" : "=" + field.scalarDefault()));
        }
    }
}
