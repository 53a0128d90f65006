package io.apogeemq.namesrv.route;

import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.LogThrottle;
import io.apogeemq.common.error.MqException;
import io.apogeemq.namesrv.kv.KvConfigs;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.namesrv.KvTable;
import io.apogeemq.remoting.protocol.register.BrokerAddressHeader;
import io.apogeemq.remoting.protocol.register.RegisterBrokerBody;
import io.apogeemq.remoting.protocol.register.RegisterBrokerRequestHeader;
import io.apogeemq.remoting.protocol.register.RegisterBrokerResponseHeader;
import io.apogeemq.remoting.protocol.register.RelayOffer;
import io.apogeemq.remoting.protocol.register.TopicChanges;
import io.apogeemq.remoting.server.Reply;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Registers and unregisters brokers: REGISTER_BROKER (103), REGISTER_CHANGES (30089) and UNREGISTER_BROKER (104).
 *
 * <p>The encoding of the body is detected from the body itself: RocketMQ with
 * compressedRegister=true sends a wrong flag in the header.
 *
 * <p>Source: wire spec, requests-namesrv, sections 2 and 3.
 *
 * <p>Threads: registry, since a registration may carry a hundred thousand topics.
 */
public final class RegisterProcessor {
    private static final Logger log = LoggerFactory.getLogger(RegisterProcessor.class);
    private static final Duration WARN_PAUSE = Duration.ofMinutes(1);
    private static final String CONNECTION_CLOSED = "the broker's connection is closed";
    private static final String NODES_NEED_PREFIX =
            ". Nodes beside other brokers need initCluster --replicaSetPrefix";
    private static final byte[] NO_BODY = {};
    private static final Duration USUAL_TIMEOUT = Duration.ofSeconds(120);

    private static final Duration HANDOVER_TIME = Duration.ofSeconds(10);
    private static final int MAX_REJECTED = 1024;

    private final RouteTable routes;
    private final KvConfigs configs;
    private final Supplier<RouteRules> rules;
    private final LifeCheck lifeCheck;
    private final LogThrottle warnings;
    private final Clock clock;
    private final Map<BrokerAddress, Long> rejectedSinceNanos = new HashMap<>(); // registry thread

    public RegisterProcessor(
            RouteTable routes,
            KvConfigs configs,
            Supplier<RouteRules> rules,
            LifeCheck lifeCheck,
            Clock clock) {
        this.routes = routes;
        this.configs = configs;
        this.rules = rules;
        this.lifeCheck = lifeCheck;
        this.clock = clock;
        this.warnings = new LogThrottle(WARN_PAUSE, clock);
    }

    /** REGISTER_BROKER (103) and REGISTER_CHANGES (30089). */
    public void register(RemotingCommand request, Reply reply) {
        // The broker gave up while this was queued. Work for it would delay its next attempt, too.
        if (!reply.connection().isOpen()) {
            reply.fail(ResponseCode.SYSTEM_ERROR, CONNECTION_CLOSED);
            return;
        }
        RegisterBrokerRequestHeader header = request.fields().as(RegisterBrokerRequestHeader.class);
        requireText("brokerName", header.brokerName());
        requireText("brokerAddr", header.brokerAddr());
        requireText("clusterName", header.clusterName());
        if (header.brokerId() < 0) {
            throw RequestRefused.invalid(
                    "header field 'brokerId' is '"
                            + header.brokerId()
                            + "'; a broker registers with 0 (master) or more");
        }
        register(read(header, request, reply), reply);
    }

    /** A live broker is never replaced. */
    void register(Registration broker, Reply reply) {
        Optional<LiveBroker> rival = routes.rivalOf(broker);
        if (rival.isEmpty()) {
            accept(broker, reply);
            return;
        }
        LiveBroker holder = rival.get();
        lifeCheck.ask(
                holder,
                isAlive -> {
                    if (!isAlive) {
                        removeDead(holder);
                    }
                    if (!broker.connection().isOpen()) { // nothing would remove it again
                        reply.fail(ResponseCode.SYSTEM_ERROR, CONNECTION_CLOSED);
                    } else if (isAlive && routes.rivalOf(broker).isPresent()) {
                        refuse(broker, holder, reply);
                    } else {
                        register(broker, reply);
                    }
                });
    }

    private void refuse(Registration broker, LiveBroker holder, Reply reply) {
        warn(broker, holder.toString());
        reply.fail(
                ResponseCode.SYSTEM_ERROR,
                "broker '"
                        + broker.brokerName()
                        + "' id "
                        + broker.brokerId()
                        + " at "
                        + broker.address().address()
                        + " is not registered: "
                        + holder
                        + " is registered and alive; stop one of them, or give it another"
                        + " brokerName, brokerId or address"
                        + NODES_NEED_PREFIX);
    }

    private void removeDead(LiveBroker holder) {
        // It may have reconnected in the meantime.
        boolean isStillHolder = routes.isRegisteredOver(holder.connection(), holder.address());
        if (isStillHolder && routes.remove(holder.address(), holder.brokerName())) {
            log.info("broker removed broker={} reason=does not answer", holder);
        }
        holder.connection().close();
    }

    private void accept(Registration broker, Reply reply) {
        Optional<BrokerGroup> before = routes.snapshot().group(broker.brokerName());
        RegistrationOutcome outcome =
                routes.register(broker, rules.get().deleteTopicWithBrokerRegistration());
        if (outcome instanceof RegistrationOutcome.Accepted accepted) {
            rejectedSinceNanos.remove(broker.address());
            log(broker, before.isEmpty());
            if (!before.equals(routes.snapshot().group(broker.brokerName()))) {
                warnAboutSharedExternalAddress(broker);
            }
            reply.send(answer(broker, accepted));
        } else if (outcome instanceof RegistrationOutcome.Superseded superseded) {
            warn(broker, superseded.holder());
            reply.succeed(offeringChanges(broker, CommandHeader.EMPTY));
        } else if (outcome instanceof RegistrationOutcome.Differs) {
            reply.succeed(out -> out.put(TopicChanges.DIFFERS, true));
        } else if (outcome instanceof RegistrationOutcome.Incomplete) {
            reply.fail(
                    ResponseCode.SYSTEM_ERROR,
                    "register broker failed: broker '"
                            + broker.brokerName()
                            + "' id "
                            + broker.brokerId()
                            + " is not registered here and sent one topic only; register all of its"
                            + " topics first");
        } else if (outcome instanceof RegistrationOutcome.Full full) {
            reply.fail(
                    ResponseCode.SYSTEM_BUSY,
                    "the registry is full: "
                            + full.topicsLeftOut()
                            + " of "
                            + broker.topics().topics().size()
                            + " topics of broker '"
                            + broker.brokerName()
                            + "' have no route here; raise the heap of this name server (-Xmx)");
        } else {
            throw new AssertionError(outcome);
        }
    }

    private static void requireText(String field, String value) {
        if (value.isBlank()) {
            throw RequestRefused.invalid(
                    "header field '" + field + "' is empty; a broker registers with one");
        }
    }

    private static Registration read(
            RegisterBrokerRequestHeader header, RemotingCommand request, Reply reply) {
        byte[] body = request.bodyBytes();
        if (header.bodyCrc32() != 0 && header.bodyCrc32() != RegisterBrokerBody.crc32(body)) {
            throw new RequestRefused(
                    ResponseCode.SYSTEM_ERROR,
                    "crc32 not match: the registration of broker '"
                            + header.brokerName()
                            + "' arrived with "
                            + body.length
                            + " bytes whose checksum is not the stated one");
        }
        try {
            if (request.code() == RequestCode.REGISTER_CHANGES) {
                TopicChanges changes = WireJson.read(body, TopicChanges.class);
                var changed = RegisterBrokerBody.of(changes.changed());
                return registration(header, changed, Optional.of(changes), request, reply);
            }
            var topics = RegisterBrokerBody.read(body, request.version());
            return registration(header, topics, Optional.empty(), request, reply);
        } catch (MqException e) {
            throw new RequestRefused(
                    ResponseCode.SYSTEM_ERROR,
                    "registration of broker '"
                            + header.brokerName()
                            + "' can't be read: "
                            + e.getMessage());
        }
    }

    private static Registration registration(
            RegisterBrokerRequestHeader header,
            RegisterBrokerBody body,
            Optional<TopicChanges> changes,
            RemotingCommand request,
            Reply reply) {
        Duration timeout =
                header.heartbeatTimeoutMillis() > 0
                        ? Duration.ofMillis(header.heartbeatTimeoutMillis())
                        : USUAL_TIMEOUT;
        return new Registration(
                new BrokerAddress(header.clusterName(), header.brokerAddr()),
                header.brokerName(),
                header.brokerId(),
                header.haServerAddr(),
                header.externalAddr(),
                header.zoneName(),
                request.fields().has("enableActingMaster"),
                header.enableActingMaster(),
                timeout,
                body.topicTable(),
                header.allTopics(),
                changes,
                body.filterServerList(),
                header.startMillis(),
                RelayOffer.isIn(request),
                reply.connection());
    }

    private static void log(Registration broker, boolean isNew) {
        if (isNew) {
            log.info(
                    "broker registered cluster={} broker={} id={} address={} topics={}",
                    broker.address().cluster(),
                    broker.brokerName(),
                    broker.brokerId(),
                    broker.address().address(),
                    broker.topics().topics().size());
        } else {
            log.debug(
                    "broker registered again broker={} id={} topics={} version={}",
                    broker.brokerName(),
                    broker.brokerId(),
                    broker.topics().topics().size(),
                    broker.topics().dataVersion());
        }
    }

    /**
     * It is not refused: clients at the usual port are served correctly. Not throttled, since it comes only when
     * the broker's group changes.
     */
    private void warnAboutSharedExternalAddress(Registration broker) {
        if (broker.externalAddress().isEmpty()) {
            return;
        }
        List<String> holders =
                routes.snapshot().groups().values().stream()
                        .flatMap(group -> group.externalAddresses().entrySet().stream())
                        .filter(member -> member.getValue().equals(broker.externalAddress()))
                        .map(Map.Entry::getKey)
                        .toList();
        if (holders.size() > 1) {
            log.warn(
                    "brokers share an externalAddress, so external clients reach the wrong one: give each its own externalAddress={} brokers={}",
                    broker.externalAddress(),
                    holders);
        }
    }

    /** When an elected master hands over, a registration in a former role may still be on its way. */
    private boolean mayBeHandover(Registration broker) {
        if (broker.topics().dataVersion().stateVersion() == 0
                || rejectedSinceNanos.size() >= MAX_REJECTED) {
            return false;
        }
        long now = clock.nanoTime();
        return now - rejectedSinceNanos.computeIfAbsent(broker.address(), it -> now)
                < HANDOVER_TIME.toNanos();
    }

    /** Rate limited: a rejected broker retries every few seconds. */
    private void warn(Registration broker, String holder) {
        if (mayBeHandover(broker)) {
            log.debug(
                    "registration overtaken address={} registered={}",
                    broker.address().address(),
                    holder);
            return;
        }
        warnings.warn(
                log,
                "two brokers with the same identity: stop one of them, or give it another brokerName,"
                        + " brokerId or address"
                        + NODES_NEED_PREFIX
                        + " broker={} id={} rejected={} registered={}",
                broker.brokerName(),
                broker.brokerId(),
                broker.address().address(),
                holder);
    }

    /** Only our brokers say that they send all topics. */
    private static CommandHeader offeringChanges(Registration broker, CommandHeader header) {
        return broker.hasAllTopics() ? TopicChanges.offeredIn(header) : header;
    }

    private RemotingCommand answer(Registration broker, RegistrationOutcome.Accepted accepted) {
        CommandHeader header =
                new RegisterBrokerResponseHeader(
                        accepted.masterHaServerAddr(), accepted.masterAddr());
        byte[] orderSettings =
                rules.get().returnOrderTopicConfigToBroker() && broker.changes().isEmpty()
                        ? configs.namespace(KvConfigs.ORDER_NAMESPACE)
                                .map(table -> new KvTable(table).toJson())
                                .orElse(NO_BODY)
                        : NO_BODY;
        return RemotingCommand.response(
                ResponseCode.SUCCESS, null, offeringChanges(broker, header), orderSettings);
    }

    /** UNREGISTER_BROKER (104). */
    public void unregister(RemotingCommand request, Reply reply) {
        BrokerAddressHeader header = request.fields().as(BrokerAddressHeader.class);
        BrokerAddress address = new BrokerAddress(header.clusterName(), header.brokerAddr());
        boolean isOwn = routes.isRegisteredOver(reply.connection(), address);
        // Only an operator who retires the broker says "force".
        if ((isOwn || (request.fields().booleanOr("force", false) && reply.rights().isSigned()))
                && routes.remove(address, header.brokerName())) {
            log.info(
                    "broker removed cluster={} broker={} id={} address={} reason=unregistered",
                    header.clusterName(),
                    header.brokerName(),
                    header.brokerId(),
                    header.brokerAddr());
        }
        reply.succeed();
    }
}
