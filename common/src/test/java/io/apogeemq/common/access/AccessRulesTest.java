package io.apogeemq.common.access;

import static io.apogeemq.common.access.Action.PUB;
import static io.apogeemq.common.access.Action.SUB;
import static io.apogeemq.common.access.ResourceType.GROUP;
import static io.apogeemq.common.access.ResourceType.TOPIC;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import io.apogeemq.common.error.MqException;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AccessRulesTest {
    private static final IpAddress HERE = IpAddress.parse("10.0.0.1");
    private static final Secret SECRET = Secret.of("open sesame");

    @Test
    void theMostSpecificRuleDecidesAndDefaultsComeLast() {
        List<Rule> byRank = new ArrayList<>();
        for (String resource :
                List.of("Topic:orders", "Topic:orders*", "Topic:o*", "Topic:*", "*")) {
            byRank.add(Rule.allow(Resource.parse(resource), PUB));
        }
        byRank.add(
                new Rule(
                        PolicyType.DEFAULT,
                        Resource.parse("Topic:orders"),
                        Set.of(PUB),
                        AddressSet.NONE,
                        Decision.DENY));

        for (int first = 0; first < byRank.size(); first++) {
            List<Rule> rules = new ArrayList<>(byRank.subList(first, byRank.size()));
            Collections.reverse(rules);
            assertEquals(Optional.of(byRank.get(first)), publishing(rules).rule());
        }
    }

    @Test
    void denyWinsAtEqualRank() {
        Rule allow = Rule.allow(Resource.parse("Topic:o*"), PUB);
        Rule deny = Rule.deny(Resource.parse("Topic:o*"), PUB, SUB);

        assertFalse(publishing(List.of(allow, deny)).isAllowed());
        assertEquals(
                "the rule 'Deny Pub,Sub on Topic:o*' decides",
                publishing(List.of(deny, allow)).reason());
    }

    @Test
    void aRuleForAnotherActionTypeOrAddressSaysNothing() {
        List<Rule> rules =
                List.of(
                        Rule.allow(Resource.of(TOPIC, "orders"), SUB),
                        Rule.allow(Resource.of(GROUP, "orders"), PUB),
                        new Rule(
                                PolicyType.CUSTOM,
                                Resource.ANY,
                                Set.of(PUB),
                                AddressSet.parse("10.1.0.0/16"),
                                Decision.ALLOW));

        assertEquals(Verdict.NO_RULE, publishing(rules));
    }

    @Test
    void aDisabledSuperUserMayDoNothing() {
        var off =
                new User("off", List.of(SECRET), UserType.SUPER, false, List.of(), AddressSet.NONE);
        var rules =
                AccessRules.of(List.of(off, User.superUser("on", SECRET)), AddressSet.parse("::1"));

        assertEquals(Verdict.DISABLED, rules.decide("off", PUB, TOPIC, "t", HERE));
        assertEquals(Verdict.SUPER_USER, rules.decide("on", PUB, TOPIC, "t", HERE));
        assertEquals(Verdict.UNKNOWN_USER, rules.decide("who", PUB, TOPIC, "t", HERE));
        assertEquals(
                Verdict.WHITE_ADDRESS,
                rules.decide("who", PUB, TOPIC, "t", IpAddress.parse("::1")));
    }

    @Property(tries = 500)
    void theIndexFindsTheFirstOfTheMatchingRules(@ForAll("rules") List<Rule> rules) {
        Optional<Rule> first =
                userWith(rules).matching(PUB, TOPIC, "orders", HERE).stream().findFirst();

        assertEquals(first, publishing(rules).rule());
        assertEquals(
                publishing(rules).isAllowed(),
                AccessRules.NONE.allows(userWith(rules), PUB, TOPIC, "orders", HERE));
    }

    @Provide
    Arbitrary<List<Rule>> rules() {
        return Combinators.combine(
                        Arbitraries.of(PolicyType.class),
                        Arbitraries.of(
                                        "*",
                                        "Topic:*",
                                        "Topic:o*",
                                        "Topic:orders*",
                                        "Topic:orders",
                                        "Topic:x",
                                        "Group:orders")
                                .map(Resource::parse),
                        Arbitraries.of(PUB, SUB).set().ofMinSize(1),
                        Arbitraries.of("", "10.0.0.0/8", "::1").map(AddressSet::parse),
                        Arbitraries.of(Decision.class))
                .as(Rule::new)
                .list()
                .ofMaxSize(6);
    }

    @Test
    void aDecisionAllocatesNothing() {
        var user =
                User.normal(
                        "u",
                        SECRET,
                        Rule.deny(Resource.of(TOPIC, "orders"), SUB),
                        Rule.allow(Resource.ANY, PUB));
        var rules = AccessRules.of(List.of(user), AddressSet.parse("::1"));
        var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        int decisions = 100_000;
        assertTrue(rules.allows(user, PUB, TOPIC, "orders", HERE));

        long before = threads.getCurrentThreadAllocatedBytes();
        for (int i = 0; i < decisions; i++) {
            rules.allows(user, PUB, TOPIC, "orders", HERE);
        }

        assertTrue(threads.getCurrentThreadAllocatedBytes() - before < decisions);
    }

    @Test
    void noTextShowsASecret() {
        User user = userWith(List.of());

        assertEquals("User:u [******]", user + " " + user.secrets());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "orders",
                "Topic:",
                "Queue:a",
                "Topic:a*b",
                "Topic:**",
                "Topic:a,b",
                "Topic:a\nb"
            })
    void refusesWhatIsNoResource(String text) {
        MqException problem = assertThrows(MqException.class, () -> Resource.parse(text));

        assertEquals(1, problem.getMessage().lines().count());
    }

    private static User userWith(List<Rule> rules) {
        return User.normal("u", SECRET, rules.toArray(Rule[]::new));
    }

    private static Verdict publishing(List<Rule> rules) {
        return AccessRules.of(List.of(userWith(rules)), AddressSet.NONE)
                .decide("u", PUB, TOPIC, "orders", HERE);
    }
}
