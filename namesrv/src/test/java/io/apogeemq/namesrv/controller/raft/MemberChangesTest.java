package io.apogeemq.namesrv.controller.raft;

import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MemberChangesTest {
    /** Each letter is a member, and x is dead. */
    @ParameterizedTest
    @CsvSource({
        "a, abc, a abc",
        "abx, abd, abx abdx abd",
        "abx, a, abx ab a",
        "abx, ade, abx abdx abdex abde ade"
    })
    void eachStepMovesOneMemberAndLeavesAMajority(String before, String after, String expected) {
        var steps = MemberChanges.steps(members(before), members(after), id -> !id.equals("x"));

        assertEquals(
                expected,
                steps.stream().map(it -> String.join("", it.keySet())).collect(joining(" ")));
    }

    private static Map<String, String> members(String ids) {
        Map<String, String> members = new TreeMap<>();
        ids.chars().forEach(id -> members.put(Character.toString(id), "host:1"));
        return members;
    }
}
