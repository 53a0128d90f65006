package io.apogeemq.common.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.apogeemq.common.error.MqException;
import java.io.ByteArrayInputStream;
import java.nio.charset.Charset;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SecretFileTest {
    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void noEditorChangesASecret(String encoding) {
        assertEquals(
                List.of(Secret.of("sé same"), Secret.of("#2")),
                read("\ufeff sé same \r\n\r\n#2", encoding));
    }

    @ParameterizedTest
    @ValueSource(strings = {"sesamé", "sesam\u0000e"})
    void refusesWhatIsNoTextWithoutQuotingIt(String text) {
        MqException problem = assertThrows(MqException.class, () -> read(text, "ISO-8859-1"));

        assertFalse(problem.getMessage().contains("sesam"));
    }

    private static List<Secret> read(String text, String encoding) {
        return SecretFile.read(
                new ByteArrayInputStream(text.getBytes(Charset.forName(encoding))), "it");
    }
}
