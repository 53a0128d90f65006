package io.apogeemq.witness;

import io.netty.channel.Channel;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.Map;
import java.util.Timer;
import java.util.TimerTask;
import java.util.function.Supplier;
import org.apache.rocketmq.client.impl.factory.MQClientInstance;
import org.apache.rocketmq.remoting.netty.NettyRemotingAbstract;

/**
 * Fails the calls of a client 5.x whose connection has closed. After a kill it can wait 30 s for such a pull,
 * which would hide when the next master serves.
 */
final class DeadCalls extends TimerTask {
    private final Supplier<MQClientInstance> client;

    private DeadCalls(Supplier<MQClientInstance> client) {
        this.client = client;
    }

    /** @param client gives null until it has started */
    static void failSoon(Supplier<MQClientInstance> client) {
        new Timer("dead-calls", true).schedule(new DeadCalls(client), 0, 100);
    }

    @Override
    public void run() {
        MQClientInstance started = client.get();
        if (started == null) {
            return;
        }
        Object remoting = started.getMQClientAPIImpl().getRemotingClient();
        try {
            Field calls = NettyRemotingAbstract.class.getDeclaredField("responseTable");
            Method fail = NettyRemotingAbstract.class.getDeclaredMethod("failFast", Channel.class);
            calls.setAccessible(true);
            fail.setAccessible(true);
            for (Object call : ((Map<?, ?>) calls.get(remoting)).values()) {
                Channel channel = (Channel) call.getClass().getMethod("getChannel").invoke(call);
                if (!channel.isActive()) {
                    System.out.println("failing a call over the closed " + channel);
                    fail.invoke(remoting, channel);
                }
            }
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("this client keeps its calls elsewhere", e);
        }
    }
}
