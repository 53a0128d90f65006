package io.apogeemq.broker.access;

import io.apogeemq.common.access.AccessRules;
import io.apogeemq.common.access.Secret;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.user.PasswordComparison;
import io.apogeemq.remoting.server.Reply;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.KeyFactory;
import java.security.KeyPairGenerator;
import java.security.MessageDigest;
import java.security.PrivateKey;
import java.security.spec.NamedParameterSpec;
import java.security.spec.XECPublicKeySpec;
import java.util.Base64;
import java.util.List;
import java.util.function.Supplier;
import javax.crypto.KeyAgreement;

/**
 * Lets a tool learn whether two brokers have the same passwords, and nothing else. This is the Diffie-Hellman test of
 * equality: each broker multiplies a hash of its passwords by a random key, and then the other's result. Equal passwords
 * give equal products. The keys never leave memory, so no answer helps to test a guess offline.
 *
 * <p>Threads: safe for any thread but io threads.
 */
final class BlindPasswords {
    private static final String CURVE = "X25519";
    private static final int POINT_BYTES = 32;
    private static final BigInteger PRIME =
            BigInteger.TWO.pow(255).subtract(BigInteger.valueOf(19));
    private static final BigInteger COEFFICIENT = BigInteger.valueOf(486_662);

    private final Supplier<AccessRules> rules;
    private PrivateKey key; // guarded by this; null until the first request

    BlindPasswords(Supplier<AccessRules> rules) {
        this.rules = rules;
    }

    /** COMPARE_PASSWORDS (30114). */
    void serve(RemotingCommand request, Reply reply) {
        reply.succeedWith(answer(WireJson.read(request.bodyBytes(), PasswordComparison.class)));
    }

    private PasswordComparison answer(PasswordComparison asked) {
        try {
            return new PasswordComparison(
                    List.of(),
                    blind(pointOf(asked.users())),
                    asked.other().isEmpty() ? "" : blind(decode(asked.other())));
        } catch (InvalidKeyException | IllegalArgumentException e) {
            throw RequestRefused.invalid(
                    "'other' must be what another broker has answered as 'own'");
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JDK can't compute with " + CURVE, e);
        }
    }

    /** Always on the curve and never on its twist, since a product would betray which it is. */
    private BigInteger pointOf(List<String> users) throws GeneralSecurityException {
        AccessRules now = rules.get();
        MessageDigest sha = MessageDigest.getInstance("SHA-256");
        for (String name : users) {
            List<String> passwords =
                    now.user(name).stream()
                            .flatMap(it -> it.secrets().stream())
                            .map(Secret::reveal)
                            .toList();
            sha.update(
                    WireJson.bytes(out -> out.beginObject().strings(name, passwords).endObject()));
        }
        for (byte[] hash = sha.digest(); ; hash = sha.digest(hash)) {
            BigInteger x = new BigInteger(1, hash).mod(PRIME);
            BigInteger ySquared = x.add(COEFFICIENT).multiply(x).add(BigInteger.ONE).multiply(x);
            if (ySquared.modPow(PRIME.shiftRight(1), PRIME).equals(BigInteger.ONE)) {
                return x;
            }
        }
    }

    private synchronized String blind(BigInteger point) throws GeneralSecurityException {
        if (key == null) {
            key = KeyPairGenerator.getInstance(CURVE).generateKeyPair().getPrivate();
        }
        KeyAgreement product = KeyAgreement.getInstance(CURVE);
        product.init(key);
        product.doPhase(
                KeyFactory.getInstance(CURVE)
                        .generatePublic(new XECPublicKeySpec(NamedParameterSpec.X25519, point)),
                true);
        return Base64.getEncoder().encodeToString(product.generateSecret());
    }

    /** The least significant byte is first. */
    private static BigInteger decode(String text) throws InvalidKeyException {
        byte[] bytes = Base64.getDecoder().decode(text);
        if (bytes.length != POINT_BYTES) {
            throw new InvalidKeyException();
        }
        byte[] reversed = new byte[POINT_BYTES];
        for (int i = 0; i < POINT_BYTES; i++) {
            reversed[i] = bytes[POINT_BYTES - 1 - i];
        }
        return new BigInteger(1, reversed);
    }
}
