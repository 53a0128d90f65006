package io.apogeemq.remoting.access;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.access.Credentials;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.FrameDecoder;
import io.apogeemq.remoting.command.FrameEncoder;
import io.apogeemq.remoting.command.HeaderLayouts;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.command.SerializeType;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.security.GeneralSecurityException;
import java.util.Base64;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.constraints.IntRange;
import org.junit.jupiter.api.Test;

class RequestSignatureTest {
    private static final String SECRET = "a secret 密";
    private static final Credentials ORDERS = new Credentials("orders", SECRET);
    private static final byte[] BODY = "body".getBytes(UTF_8);

    private final FrameDecoder decoder =
            new FrameDecoder(FrameDecoder.MAX_FRAME_BYTES, new HeaderLayouts());

    @Property(tries = 200, seed = "22")
    void signsAsTheSpecificationSaysAndVerifiesWhatItSigned(
            @ForAll("headers") Map<String, String> header,
            @ForAll @IntRange(max = 10_000) int bodyBytes,
            @ForAll SerializeType encoding)
            throws GeneralSecurityException {
        byte[] body = new byte[bodyBytes];
        new Random(bodyBytes).nextBytes(body);
        var request = RemotingCommand.request(10, out -> header.forEach(out::put), body);

        var received =
                receive(
                        RequestSignature.sign(request, new Credentials("orders", SECRET, "token")),
                        encoding);

        Map<String, String> signed = new TreeMap<>(header);
        signed.putAll(Map.of("AccessKey", "orders", "SecurityToken", "token"));
        assertEquals(
                signature(String.join("", signed.values()), body),
                received.fields().requireString("Signature"));
        assertTrue(RequestSignature.verify(received, SECRET));
        assertFalse(RequestSignature.verify(received, SECRET + "x"));
    }

    @Provide
    Arbitrary<Map<String, String>> headers() {
        return Arbitraries.maps(
                        Arbitraries.strings().withChars("abAZ_é").ofMinLength(1).ofMaxLength(4),
                        Arbitraries.oneOf(
                                Arbitraries.strings().withChars("a\"\\\1\n单").ofMaxLength(12),
                                Arbitraries.just("long".repeat(700))))
                .ofMaxSize(24);
    }

    @Test
    void refusesEveryChangeOfAValueOrTheBodyAlsoInAKnownHeader() {
        CommandHeader header =
                out -> {
                    out.put("topic", "T1");
                    out.put("group", "G1");
                };
        var signed = RequestSignature.sign(RemotingCommand.request(10, header, BODY), ORDERS);
        String frame = text(encode(signed, SerializeType.JSON));

        assertTrue(verifies(frame));
        assertFalse(verifies(frame.replace("T1", "T2")));
        assertFalse(verifies(frame.replace("G1", "G2")));
        assertFalse(verifies(frame.replace("orders", "Orders")));
        assertFalse(verifies(frame.replace("body", "bodY")));
        assertTrue(verifies(frame));
    }

    @Test
    void aRepeatedFieldCountsOnceButOnlyWithTheSameValue() {
        var signed =
                RequestSignature.sign(
                        RemotingCommand.request(10, out -> out.put("b", "T1"), BODY), ORDERS);

        var same = signed.withMoreFields(out -> out.put("b", "T1"));
        var other = signed.withMoreFields(out -> out.put("b", "T2"));

        assertTrue(RequestSignature.verify(receive(same, SerializeType.ROCKETMQ), SECRET));
        assertFalse(RequestSignature.verify(receive(other, SerializeType.ROCKETMQ), SECRET));
    }

    @Test
    void onlyClientsUpTo493LeaveTheUniqueKeyFlagUnsigned() {
        var signed =
                RequestSignature.sign(RemotingCommand.request(12, CommandHeader.EMPTY), ORDERS)
                        .withMoreFields(out -> out.put("_UNIQUE_KEY_QUERY", true));
        String frame = text(encode(signed, SerializeType.JSON));

        assertTrue(verifies(frame.replace("\"version\":493", "\"version\":399")));
        assertFalse(verifies(frame.replace("\"version\":493", "\"version\":401")));
    }

    @Test
    void aMissingOrMalformedSignatureAndAnEmptySecretNeverVerify() {
        var plain = RemotingCommand.request(10, CommandHeader.EMPTY);

        assertSame(plain, RequestSignature.sign(plain, Credentials.NONE));
        assertFalse(RequestSignature.verify(receive(plain, SerializeType.JSON), SECRET));
        var malformed = plain.withMoreFields(out -> out.put("Signature", "short"));
        assertFalse(RequestSignature.verify(receive(malformed, SerializeType.JSON), SECRET));
        var signed = RequestSignature.sign(plain, ORDERS);
        assertFalse(RequestSignature.verify(receive(signed, SerializeType.JSON), ""));
    }

    @Test
    void keepsMoreSecretsApartThanItHasMacs() {
        for (int user = 0; user < 200; user++) {
            var credentials = new Credentials("user", "secret" + user);
            var request = RemotingCommand.request(10, CommandHeader.EMPTY, BODY);
            var received = receive(RequestSignature.sign(request, credentials), SerializeType.JSON);

            assertFalse(RequestSignature.verify(received, "secret" + (user - 1)));
            assertTrue(RequestSignature.verify(received, "secret" + user));
        }
    }

    private boolean verifies(String frame) {
        byte[] bytes = frame.getBytes(ISO_8859_1);
        return RequestSignature.verify(decoder.decode(Unpooled.wrappedBuffer(bytes)), SECRET);
    }

    private static String text(ByteBuf frame) {
        return frame.toString(ISO_8859_1);
    }

    private RemotingCommand receive(RemotingCommand request, SerializeType encoding) {
        return decoder.decode(encode(request, encoding));
    }

    private static ByteBuf encode(RemotingCommand request, SerializeType encoding) {
        ByteBuf frame = Unpooled.buffer();
        request.answer(7, encoding);
        new FrameEncoder().encode(request, frame);
        return frame;
    }

    private static String signature(String values, byte[] body) throws GeneralSecurityException {
        Mac mac = Mac.getInstance("HmacSHA1");
        mac.init(new SecretKeySpec(SECRET.getBytes(UTF_8), "HmacSHA1"));
        mac.update(values.getBytes(UTF_8));
        return Base64.getEncoder().encodeToString(mac.doFinal(body));
    }
}
