package io.apogeemq.admin.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.Live;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The commands of docs/operating/security.md. Each test has its own users. */
@Live
class UserCommandsTest {
    private static final String ALL = " -c DefaultCluster";

    @TempDir static Path home;
    private static GuardedBroker broker;

    @BeforeAll
    static void start() {
        broker = new GuardedBroker(home.resolve("a"));
        broker.createOrders();
    }

    @AfterAll
    static void stop() {
        broker.close();
    }

    @Test
    void usersThatWereSavedFromApachesBrokerWorkAfterAnImport() throws IOException {
        Path file =
                Files.writeString(
                        home.resolve("users.json"),
"""
{"users": [{"username": "saved", "password": "hush-saved", "userType": "Normal", "userStatus": "enable"}],
 "acls": [{"subject": "User:saved", "policies": [{"entries": [
   {"resource": "Topic:orders", "actions": ["Pub"], "decision": "Allow"}]}]}]}""");

        broker.done("importMetadata --dryRun -f " + file + ALL);
        assertFalse(broker.canSend("saved", "hush-saved"));
        broker.done("importMetadata -f " + file + ALL);
        assertTrue(broker.canSend("saved", "hush-saved"));

        CommandLineRun ofOurs =
                broker.run("exportMetadata --users -b " + broker.address() + " -f " + home);
        assertTrue(ofOurs.err().contains("use copyUser"), ofOurs::toString);
    }

    @Test
    void aUserHasItsRightsUntilItIsDisabledOrDeleted() throws IOException {
        Path secret = Files.writeString(home.resolve("shop.secret"), "hush-shop\r\n");
        assertEquals(
                "create user to " + broker.address() + " success.\n",
                broker.done("createUser -u shop --passwordFile " + secret + ALL));
        assertFalse(broker.canSend("shop", "hush-shop"));

        broker.done(
                "createAcl -s User:shop -r Topic:order*,Group:g -a pub,Sub -d Allow -i 127.0.0.0/8"
                        + ALL);
        assertTrue(broker.canSend("shop", "hush-shop"));
        assertTrue(
                broker.done("listUser -f sho" + ALL)
                        .contains("\nshop ****** Normal enable broker\n"));
        assertTrue(
                broker.done("listAcl -r order" + ALL)
                        .contains(
                                "\nUser:shop Custom Topic:order* [Pub, Sub] [127.0.0.0/8] Allow\n"));
        assertFalse(broker.done("listUser --output json" + ALL).contains("hush"));

        broker.done("updateUser -u shop -s disable" + ALL);
        assertFalse(broker.canSend("shop", "hush-shop"));

        broker.done("deleteUser -u shop" + ALL);
        assertEquals(1, broker.run("getUser -u shop" + ALL).exitCode());
        assertTrue(
                broker.run("deleteUser -u shop" + ALL).err().contains("there was no user 'shop'"));
        broker.done("createUser -u shop -p hush-shop" + ALL);
        assertFalse(broker.canSend("shop", "hush-shop"), "its rules went with it");
    }

    @Test
    void bothPasswordsAreValidDuringARotation() {
        createSender("turning", "first");

        broker.done("updateUser -u turning --rotate -p second" + ALL);
        broker.done("updateUser -u turning --rotate -p second" + ALL);
        assertTrue(broker.canSend("turning", "first") && broker.canSend("turning", "second"));
        assertTrue(broker.done("getUser -u turning" + ALL).contains("turning rotating"));
        assertTrue(
                broker.run("updateUser -u turning --rotate -p third" + ALL)
                        .err()
                        .contains("--finishRotation"));

        broker.done("updateUser -u turning --finishRotation" + ALL);
        assertFalse(broker.canSend("turning", "first"));
        assertTrue(
                broker.run("updateUser -u turning --finishRotation" + ALL)
                        .err()
                        .contains("had only one password"));

        broker.done("updateUser -u turning --rotate -p third" + ALL);
        broker.done("updateUser -u turning -p fourth" + ALL);
        assertFalse(broker.canSend("turning", "second") || broker.canSend("turning", "third"));
        assertTrue(broker.canSend("turning", "fourth"));
    }

    @Test
    void aRuleReplacesTheOneForItsResourceAndSaysSo() {
        createSender("changing", "secret");

        CommandLineRun update =
                broker.run("updateAcl -s User:changing -r Topic:orders -a Sub -d Allow" + ALL);
        assertTrue(
                update.err().contains("replaced the rule 'Allow Pub on Topic:orders'"),
                update::toString);
        assertFalse(broker.canSend("changing", "secret"));

        broker.done("createAcl -s User:changing -r * -a All -d Allow --policyType Default" + ALL);
        broker.done("deleteAcl -s User:changing -r Topic:orders,Topic:none" + ALL);
        assertTrue(broker.canSend("changing", "secret"));

        broker.done("deleteAcl -s User:changing" + ALL);
        assertFalse(broker.done("getAcl -s User:changing" + ALL).contains("changing"));
    }

    @Test
    void explainAccessNamesTheDecidingRule() {
        broker.done("createUser -u billing -p secret" + ALL);
        broker.done("createAcl -s User:billing -r Topic:*,Group:billing -a Sub -d Allow" + ALL);
        broker.done("createAcl -s User:billing -r Topic:orders-* -a Sub -d Deny" + ALL);
        String explain = "explainAccess -u billing" + ALL;

        CommandLineRun denied = broker.run(explain + " -a Sub -r Topic:orders-eu -i 10.0.0.7");

        assertEquals(
                broker.address()
                        + """
                        : DENIED Sub on Topic:orders-eu for billing from 10.0.0.7
                          because the rule 'Deny Sub on Topic:orders-*' decides
                          overruled: Allow Sub on Topic:*
                        """,
                denied.out());
        assertEquals(3, denied.exitCode());
        assertTrue(
                broker.done(explain + " -a Pub -r Topic:%RETRY%billing")
                        .contains("on Group:billing for billing from 127.0.0.1"));
        assertTrue(
                broker.run(explain + " -a Sub -r Topic:SCHEDULE_TOPIC_XXXX")
                        .out()
                        .contains("only super users"));
        assertTrue(
                broker.run(explain + " -a Get -r Group:other --output json")
                        .out()
                        .contains("\"allowed\":false"));
    }

    @Test
    void copiesUsersAndRulesToABrokerWithTheSameKey() throws IOException {
        createSender("moving", "hush-moving");
        Path otherKey =
                Files.writeString(home.resolve("key"), "a key that only the new broker has");

        // It opens what the shared settings have sealed, but its own exports need its key file.
        try (var fresh = new GuardedBroker(home.resolve("b"), "passwordKeyFile=" + otherKey)) {
            String forth = " -f " + broker.address() + " -t " + fresh.address();
            broker.done("copyUser" + forth);
            broker.done("copyAcl" + forth);
            fresh.createOrders();

            assertTrue(fresh.canSend("moving", "hush-moving"));
            CommandLineRun back =
                    broker.run(
                            "copyUser -u moving -f " + fresh.address() + " -t " + broker.address());
            assertTrue(
                    back.exitCode() == 1 && back.err().contains("no key of this broker"),
                    back::toString);
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            textBlock =
                    """
                    createUser -u x                                              ; --passwordFile
                    createUser -u x --passwordFile /no/such/file                 ; there is no file
                    createUser -u x -p y -t Boss                                 ; Super, Normal
                    updateUser -u x                                              ; nothing to change
                    updateUser -u x -p ******                                    ; give the real one
                    updateUser -u x --rotate                                     ; needs the new password
                    createAcl -s x -r * -a Pub -d Allow                          ; like User:alice
                    createAcl -s User:x -r orders -a Pub -d Allow                ; like Topic:orders
                    createAcl -s User:x -r * -a Send -d Allow                    ; Pub, Sub
                    createAcl -s User:x -r * -a Pub -d Allow -i shop.example.com ; not resolved
                    createAcl -s User:x -r * -a Pub -d Allow -i ,                ; no address
                    deleteAcl -s User:x --resources=                             ; needs a value
                    explainAccess -u x -a Pub -r Topic:*                         ; without *
                    """)
    void aMistakeIsExplained(String line, String advice) {
        CommandLineRun run = broker.run(line + ALL);

        assertTrue(run.exitCode() == 2 && run.err().contains(advice), run::toString);
    }

    private static void createSender(String name, String secret) {
        broker.done("createUser -u " + name + " -p " + secret + ALL);
        broker.done("createAcl -s User:" + name + " -r Topic:orders -a Pub -d Allow" + ALL);
    }

    @Test
    void aRotationNamesTheClientsOfTheOldPasswordAndCanWaitForThem() {
        createSender("careful", "first");
        String finish = "updateUser -u careful --finishWhenUnused" + ALL;
        broker.done("updateUser -u careful --rotate -p second" + ALL);
        assertFails("must watch for", finish);

        assertTrue(broker.canSend("careful", "first"));
        assertFails("still use the old password: 127.0.0.1 in group", finish);
        assertTrue(
                broker.run("getUser -u careful" + ALL)
                        .err()
                        .contains("still use the old password: 127.0.0.1"));
        assertTrue(broker.canSend("careful", "first"));

        // Between two rotations nobody has watched.
        assertFails("still use", finish + " --quiet 3600 --wait 3");
        broker.done("updateUser -u careful -p first" + ALL);
        broker.done("updateUser -u careful --rotate -p second" + ALL);
        assertFails("must watch for", finish + " --quiet 3");

        broker.done(finish + " --quiet 1 --wait 60");
        assertFalse(broker.canSend("careful", "first"));

        broker.done("updateUser -u careful --rotate -p third" + ALL);
        assertTrue(broker.canSend("careful", "second"));
        CommandLineRun plain = broker.run("updateUser -u careful --finishRotation" + ALL);
        plain.assertSucceeded();
        assertTrue(
                plain.err().contains("locked out, because it used the old password: 127.0.0.1"),
                plain::toString);
    }

    @Test
    void aShortPasswordGetsAWarningUntilASettingRefusesNewOnes() throws IOException {
        CommandLineRun weak = broker.run("createUser -u weak -p 1 -t Super" + ALL);
        weak.assertSucceeded();
        assertTrue(weak.err().contains("easy to guess"), weak::toString);
        assertEquals("", broker.run("createUser -u strong -p twelve-chars" + ALL).err());

        broker.done("updateBrokerConfig -k minPasswordLength -v 12" + ALL);
        try {
            for (String change :
                    List.of(
                            "createUser -u weaker -p 2",
                            "updateUser -u strong -p 2",
                            "updateUser -u strong --rotate -p 2")) {
                assertFails("at least 12 characters", change + ALL);
            }
            Files.writeString(home.resolve("short.secret"), "2");
            assertFails(
                    "at least 12 characters",
                    "apply -f "
                            + Files.writeString(
                                    home.resolve("short.yaml"),
                                    "users: {applied: {passwordFile: short.secret}}")
                            + ALL);
            assertTrue(broker.canSend("weak", "1"));
            broker.done("updateUser -u weak -p 1" + ALL);
            Path saved =
                    Files.writeString(
                            home.resolve("weak.json"),
                            """
                            {"users": [{"username": "brought", "password": "3", "userType": "Super", "userStatus": "enable"}], "acls": []}""");
            broker.done("importMetadata -f " + saved + ALL);
            assertTrue(broker.canSend("brought", "3"));
        } finally {
            broker.done("updateBrokerConfig -k minPasswordLength -v 0" + ALL);
        }
        broker.done("deleteUser -u weak" + ALL);
        broker.done("deleteUser -u brought" + ALL);
    }

    private static void assertFails(String text, String line) {
        CommandLineRun run = broker.run(line);
        assertTrue(run.exitCode() == 1 && run.err().contains(text), run::toString);
    }
}
