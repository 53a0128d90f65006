package io.apogeemq.remoting.tls;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The content of a file with certificates or keys (RFC 7468). Text between the blocks is ignored,
 * and so are line ends and indentation. Two are equal if the file has not changed.
 *
 * <p>Errors: {@link TlsException}, which names the file and never quotes it.
 *
 * @param bytes one character for each byte
 */
record PemFile(Path path, String bytes) {
    private static final int MAX_BYTES = 4 << 20;
    private static final Pattern BEGIN = Pattern.compile("-----BEGIN ([A-Z0-9 ]{1,40})-----");

    /** What is between a line BEGIN and its END. */
    final class Block {
        private final String label;
        private final String body;

        private Block(String label, String body) {
            this.label = label;
            this.body = body;
        }

        String label() {
            return label;
        }

        /** Whether it is encrypted as OpenSSL did before PKCS#8. */
        boolean hasLegacyEncryption() {
            return body.contains("DEK-Info");
        }

        byte[] decoded() {
            try {
                return Base64.getDecoder()
                        .decode(body.replaceAll("\\s|\\\\[rn]|\u00c2?\u00a0", ""));
            } catch (IllegalArgumentException e) {
                throw problem("has a damaged " + label + "; copy the file again");
            }
        }
    }

    static PemFile read(Path path) {
        try (InputStream in = Files.newInputStream(path)) {
            var file = new PemFile(path, new String(in.readNBytes(MAX_BYTES + 1), ISO_8859_1));
            if (file.bytes.length() > MAX_BYTES) {
                throw file.problem("is larger than 4 MiB; expected a PEM file");
            }
            return file;
        } catch (NoSuchFileException e) {
            throw new TlsException("'" + path.toAbsolutePath() + "' does not exist", e);
        } catch (AccessDeniedException e) {
            throw new TlsException("'" + path + "' can't be read by this user", e);
        } catch (IOException e) {
            throw new TlsException("'" + path + "' can't be read: " + e.getMessage(), e);
        }
    }

    List<Block> blocks() {
        String text = bytes.replace("\0", ""); // what UTF-16 adds to ASCII
        List<Block> blocks = new ArrayList<>();
        Matcher begin = BEGIN.matcher(text);
        int from = 0;
        while (begin.find(from)) {
            int end = text.indexOf("-----END " + begin.group(1) + "-----", begin.end());
            if (end < 0) {
                throw problem("is incomplete: a " + begin.group(1) + " has no END line");
            }
            blocks.add(new Block(begin.group(1), text.substring(begin.end(), end)));
            from = end;
        }
        if (text.indexOf("-----B", from) >= 0) {
            throw problem("is incomplete: it has a BEGIN line that is cut off");
        }
        return blocks;
    }

    /** At least one, in the order of the file. */
    List<X509Certificate> certificates() {
        List<X509Certificate> certificates = new ArrayList<>();
        List<Block> blocks = blocks();
        for (Block block : blocks) {
            if (block.label().endsWith("CERTIFICATE")) {
                certificates.add(certificate(block.decoded()));
            }
        }
        if (certificates.isEmpty()) {
            throw problem("has no CERTIFICATE" + whatItHas(blocks));
        }
        return certificates;
    }

    private X509Certificate certificate(byte[] der) {
        try {
            return (X509Certificate)
                    CertificateFactory.getInstance("X.509")
                            .generateCertificate(new ByteArrayInputStream(der));
        } catch (CertificateException e) {
            throw problem("has a damaged CERTIFICATE; copy the file again");
        }
    }

    /** The end of a message that says what is missing. */
    String whatItHas(List<Block> blocks) {
        if (!blocks.isEmpty()) {
            return ", but a " + blocks.get(0).label();
        }
        if (bytes.isBlank()) {
            return ": it is empty";
        }
        return bytes.charAt(0) == Der.SEQUENCE
                ? "; it seems to be DER or PKCS#12: convert it to PEM with openssl x509, pkey or"
                        + " pkcs12"
                : "; expected PEM, with lines like -----BEGIN CERTIFICATE-----";
    }

    TlsException problem(String text) {
        return new TlsException("'" + path + "' " + text);
    }

    /** Leaves out the content, which may be a key. */
    @Override
    public String toString() {
        return path.toString();
    }
}
