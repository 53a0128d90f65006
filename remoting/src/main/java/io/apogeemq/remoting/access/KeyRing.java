package io.apogeemq.remoting.access;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.apogeemq.common.access.Secret;
import io.apogeemq.remoting.json.WireJson;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.SecretKey;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Encrypts the passwords of users. They are sealed once for each current key, and any one key opens them, so keys can be
 * replaced one at a time.
 *
 * <pre>
 * key   PBKDF2-HMAC-SHA256 of a passphrase, 256 bits
 * box   Base64 of: int8 format, 1; 12 bytes nonce; AES-GCM of {"secrets":[...]}, bound to the user's name
 * </pre>
 *
 * <p>Threads: safe for any thread. The first use of a key derives it, so not for io threads.
 */
public final class KeyRing {
    private static final byte FORMAT = 1;
    private static final int NONCE_BYTES = 12;
    private static final int TAG_BITS = 128;

    /** Low, because a start or a request waits for each key. Real protection against guessing is a key file. */
    private static final int ITERATIONS = 20_000;

    /** Fixed, because brokers that share only the passphrase must get the same key. */
    private static final String SALT = "apogeemq user secrets 1";

    /** @param isCurrent sealed for all current keys, and for no other */
    public record Opened(List<Secret> secrets, boolean isCurrent) {}

    private final List<Key> current;
    private final List<Key> former;

    /** @param former these only open */
    public KeyRing(List<Secret> current, List<Secret> former) {
        this.current = current.stream().distinct().map(Key::new).toList();
        this.former = former.stream().filter(it -> !current.contains(it)).map(Key::new).toList();
    }

    public boolean canSeal() {
        return !current.isEmpty();
    }

    public List<String> seal(String user, List<Secret> secrets) {
        List<String> texts = secrets.stream().map(Secret::reveal).toList();
        byte[] plain =
                WireJson.bytes(out -> out.beginObject().strings("secrets", texts).endObject());
        return sealBytes(user, plain);
    }

    List<String> sealBytes(String label, byte[] plain) {
        return current.stream().map(key -> key.seal(label, plain)).toList();
    }

    Optional<byte[]> openBytes(String label, List<String> boxes) {
        return current.stream().flatMap(key -> key.openAny(label, boxes).stream()).findFirst();
    }

    /** Empty if no key fits. */
    public Optional<Opened> open(String user, List<String> boxes) {
        List<byte[]> opened = new ArrayList<>();
        current.forEach(key -> key.openAny(user, boxes).ifPresent(opened::add));
        boolean isCurrent = opened.size() == current.size() && boxes.size() == current.size();
        if (opened.isEmpty()) {
            former.forEach(key -> key.openAny(user, boxes).ifPresent(opened::add));
        }
        return opened.stream().findFirst().map(plain -> new Opened(secretsIn(plain), isCurrent));
    }

    private static List<Secret> secretsIn(byte[] plain) {
        return WireJson.object(plain)
                .arrayOrEmpty("secrets")
                .toList(it -> Secret.of(it.asString()));
    }

    private static final class Key {
        private final Secret passphrase;
        private final AtomicReference<SecretKey> derived = new AtomicReference<>();

        Key(Secret passphrase) {
            this.passphrase = passphrase;
        }

        String seal(String user, byte[] plain) {
            byte[] nonce = new byte[NONCE_BYTES];
            new SecureRandom().nextBytes(nonce);
            try {
                byte[] encrypted = cipher(Cipher.ENCRYPT_MODE, nonce, user).doFinal(plain);
                ByteBuffer box = ByteBuffer.allocate(1 + NONCE_BYTES + encrypted.length);
                return Base64.getEncoder()
                        .encodeToString(box.put(FORMAT).put(nonce).put(encrypted).array());
            } catch (GeneralSecurityException e) {
                throw new IllegalStateException("this JDK can't encrypt with AES-GCM", e);
            }
        }

        Optional<byte[]> openAny(String user, List<String> boxes) {
            return boxes.stream().flatMap(box -> open(user, box).stream()).findFirst();
        }

        private Optional<byte[]> open(String user, String text) {
            try {
                ByteBuffer box = ByteBuffer.wrap(Base64.getDecoder().decode(text));
                if (box.remaining() < 1 + NONCE_BYTES + TAG_BITS / Byte.SIZE
                        || box.get() != FORMAT) {
                    return Optional.empty();
                }
                byte[] nonce = new byte[NONCE_BYTES];
                box.get(nonce);
                return Optional.of(
                        cipher(Cipher.DECRYPT_MODE, nonce, user)
                                .doFinal(box.array(), box.position(), box.remaining()));
            } catch (AEADBadTagException | IllegalArgumentException e) {
                return Optional.empty(); // for another key or user, or damaged
            } catch (GeneralSecurityException e) {
                throw new IllegalStateException("this JDK can't decrypt with AES-GCM", e);
            }
        }

        private Cipher cipher(int mode, byte[] nonce, String user) throws GeneralSecurityException {
            if (derived.get() == null) {
                var spec =
                        new PBEKeySpec(
                                passphrase.reveal().toCharArray(),
                                SALT.getBytes(UTF_8),
                                ITERATIONS,
                                256);
                byte[] bits =
                        SecretKeyFactory.getInstance("PBKDF2WithHmacSHA256")
                                .generateSecret(spec)
                                .getEncoded();
                derived.set(new SecretKeySpec(bits, "AES"));
            }
            Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
            cipher.init(mode, derived.get(), new GCMParameterSpec(TAG_BITS, nonce));
            cipher.updateAAD(user.getBytes(UTF_8));
            return cipher;
        }
    }
}
