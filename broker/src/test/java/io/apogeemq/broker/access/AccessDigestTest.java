package io.apogeemq.broker.access;

import static io.apogeemq.remoting.code.RequestCode.GET_SITE_STATUS;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.broker.BrokerFixture;
import io.apogeemq.common.Live;
import io.apogeemq.common.access.Credentials;
import io.apogeemq.remoting.access.RequestSignature;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.user.UserInfo;
import io.apogeemq.remoting.protocol.user.UserRequestHeader;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Whom a broker without ACL files tells whether a digest is right. */
@Live
class AccessDigestTest {
    private static final Credentials SERVER = new Credentials("inner", "hush-inner");
    private static final Credentials SECOND = new Credentials("inner", "hush-second");
    private static final Credentials USER = new Credentials("alice", "hush-alice");
    private static final String NO_ANSWER = "";

    /** As a standby without the secret sends it. */
    private static final String PLAIN =
            "4bf5122f344554c53bde2ebb8cd2b7e3d1600ad631c385a5d7cce23c7785459a";

    private static final String BY_SERVER =
            "8063760d03965f3fb9e439e16c7c974d147ec07d33ba562b0dbbc97fd935daea";
    private static final String BY_SECOND =
            "27dda18a87f0bf103793d190a676e2847f742e2f9b8a54b14923047c8a7eca6c";

    @TempDir Path directory;

    @Test
    void answersServersOfBothReleasesAndNoUser() {
        try (var broker =
                new BrokerFixture(
                        directory,
                        "authenticationEnabled=true",
                        "innerClientAuthenticationCredentials=" + json(SERVER),
                        "innerClientSecondCredentials=" + json(SECOND))) {
            var create =
                    RemotingCommand.request(
                            RequestCode.AUTH_CREATE_USER,
                            new UserRequestHeader("alice"),
                            UserInfo.of("alice", USER.secretKey(), "", "").toJson());
            assertEquals(
                    ResponseCode.SUCCESS,
                    broker.call(RequestSignature.sign(create, SERVER)).code());

            assertEquals("true", ask(broker, SERVER, "accessDigest", PLAIN));
            assertEquals("false", ask(broker, SERVER, "accessDigest", "00"));
            assertEquals(NO_ANSWER, ask(broker, USER, "accessDigest", PLAIN));
            assertEquals(NO_ANSWER, ask(broker, USER, "accessHmac", BY_SERVER));
            assertEquals("true", ask(broker, SERVER, "accessHmac", BY_SERVER));
            assertEquals("true", ask(broker, SECOND, "accessHmac", BY_SECOND));
            assertEquals("false", ask(broker, SERVER, "accessHmac", PLAIN));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"authenticationWhitelist=" + GET_SITE_STATUS, "accessLogOnly=true"})
    void aStrangerWhoIsLetInCanGuessNeitherTheFilesNorTheSecret(String setting) {
        try (var broker =
                new BrokerFixture(
                        directory,
                        "authenticationEnabled=true",
                        setting,
                        "innerClientAuthenticationCredentials=" + json(SERVER))) {
            assertEquals(NO_ANSWER, ask(broker, USER, "accessDigest", PLAIN));
            assertEquals("false", ask(broker, USER, "accessHmac", BY_SERVER));
            assertEquals("false", ask(broker, SERVER, "accessHmac", "00"));
            assertEquals("true", ask(broker, SERVER, "accessHmac", BY_SERVER));
        }
    }

    @Test
    void aBrokerWithoutAccessControlGivesNoReasonToSendThePlainDigest() {
        try (var broker = new BrokerFixture(directory)) {
            assertEquals("false", ask(broker, SERVER, "accessHmac", BY_SERVER));
        }
    }

    private static String json(Credentials of) {
        return "{\"accessKey\":\"%s\",\"secretKey\":\"%s\"}"
                .formatted(of.accessKey(), of.secretKey());
    }

    private static String ask(BrokerFixture broker, Credentials as, String field, String digest) {
        var request = RemotingCommand.request(GET_SITE_STATUS, out -> out.put(field, digest));
        BrokerFixture.Answer answer = broker.call(RequestSignature.sign(request, as));
        assertEquals(ResponseCode.SUCCESS, answer.code(), answer.remark());
        return answer.fields().getOrDefault("accessEqual", NO_ANSWER);
    }
}
