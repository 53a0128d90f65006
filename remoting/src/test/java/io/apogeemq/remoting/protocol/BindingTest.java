package io.apogeemq.remoting.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.command.BoundHeader;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.HeaderFields;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.command.SerializeType;
import io.apogeemq.remoting.json.BoundBody;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.json.WireJsonException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The rules by which components become fields. */
class BindingTest {

    record Header(
            String topic,
            @Wire.Default(-1) @Wire.Sparse int queueId,
            @Wire.Name("isForce") @Wire.Default(flag = true) boolean force,
            Optional<String> note)
            implements BoundHeader {}

    @Wire.Default
    @Wire.InOrder
    record Span(long from, @Wire.Default(9) long end) implements BoundBody {
        Span {
            if (from > end) {
                throw new IllegalArgumentException("the span is reversed");
            }
        }
    }

    @Wire.Tag("job")
    record Job(
            @Wire.Name("who") String owner,
            @Wire.Default Span span,
            @Wire.Sparse List<Long> ids,
            Optional<Span> last)
            implements BoundBody {}

    record Lease(String holder, @Wire.Inline Span span) implements BoundBody {}

    record Unreadable(Path file) implements BoundBody {}

    @Test
    void aHeaderReadsDefaultsAndOmitsOnlySparseOnes() {
        Header header = received(out -> out.put("topic", "T")).as(Header.class);

        assertEquals(new Header("T", -1, true, Optional.empty()), header);
        assertEquals("{topic=T, isForce=true}", received(header).toString());
    }

    @Test
    void aBodyReadsDefaultsForMissingAndNullMembersAndIgnoresUnknownOnes() {
        Job job = read("{'who':7,'ids':null,'@type':'java.lang.Thread'}");

        assertEquals(new Job("7", new Span(0, 9), List.of(), Optional.empty()), job);
        assertEquals(
                "{'span':{'from':0,'end':9},'type':'job','who':'7'}",
                WireJson.text(job).replace('"', '\''));
    }

    @Test
    void theMembersOfAnInlineRecordStandAmongThoseOfItsOwner() {
        var lease = new Lease("a", new Span(2, 9));

        assertEquals("{'end':9,'from':2,'holder':'a'}", WireJson.text(lease).replace('"', '\''));
        assertEquals(lease, WireJson.object("{\"holder\":\"a\",\"from\":2}").as(Lease.class));
    }

    @Test
    void anErrorHasTheNameOnTheWire() {
        var missing = assertThrows(WireJsonException.class, () -> read("{'owner':'a'}"));
        var mistyped = assertThrows(WireJsonException.class, () -> read("{'who':'a','ids':{}}"));

        assertEquals("'who' is missing, not a text", missing.getMessage());
        assertEquals("'ids' is an object, not an array", mistyped.getMessage());
    }

    @Test
    void aConstructorsRefusalIsNotWrapped() {
        var refusal =
                assertThrows(
                        IllegalArgumentException.class,
                        () -> read("{'who':'a','span':{'from':10}}"));

        assertEquals("the span is reversed", refusal.getMessage());
    }

    @Test
    void whatCouldNotBeReadAgainIsNotWritten() {
        assertThrows(IllegalArgumentException.class, new Unreadable(Path.of("a"))::toJson);
    }

    private static Job read(String json) {
        return WireJson.object(json.replace('\'', '"')).as(Job.class);
    }

    private static HeaderFields received(CommandHeader header) {
        return Frames.overTheWire(header, SerializeType.JSON).fields();
    }

    @Test
    void nullIsRefusedInTheCallersThreadByTheNameOfItsField() {
        var header = new Header(null, 0, true, Optional.empty());
        var body = new Job(null, new Span(0, 9), List.of(), Optional.empty());

        var ofHeader =
                assertThrows(NullPointerException.class, () -> RemotingCommand.request(1, header));
        var ofBody = assertThrows(NullPointerException.class, body::toJson);

        assertEquals("topic", ofHeader.getMessage());
        assertEquals("who", ofBody.getMessage());
    }
}
