package io.apogeemq.grpc.call;

import static org.junit.jupiter.api.Assertions.assertEquals;

import apache.rocketmq.v2.MessagingServiceGrpc;
import apache.rocketmq.v2.Status;
import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import org.junit.jupiter.api.Test;

/** What the table of RPCs takes for granted about the protocol. */
class RpcsTest {
    @Test
    void everyResponseHasItsStatusInTheFirstField() {
        for (var method : MessagingServiceGrpc.getServiceDescriptor().getMethods()) {
            var marshaller =
                    (MethodDescriptor.PrototypeMarshaller<?>) method.getResponseMarshaller();
            var response = ((Message) marshaller.getMessagePrototype()).getDescriptorForType();

            assertEquals(
                    Status.getDescriptor(),
                    response.findFieldByNumber(1).getMessageType(),
                    response.getName());
        }
    }
}
