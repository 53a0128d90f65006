# Sourced by check.sh. Finds out whether the running cluster can take the change.
# shellcheck shell=sh

host_of() {
    echo "$RELEASE-$1.$NAMESPACE.svc.$CLUSTER_DOMAIN"
}

# An image of a JRE need not have curl. Without Bash all pods count as ready, so the cluster must be whole.
is_ready() {
    command -v bash >/dev/null || return 0
    # shellcheck disable=SC2016
    timeout 10 bash -c 'exec 3<>"/dev/tcp/$0/5557" && printf "GET /readyz HTTP/1.0\r\nHost: $0\r\n\r\n" >&3 && head -n 1 <&3' \
        "$1" 2>/dev/null | grep -q ' 200 '
}

# Sets ready and unready to lists of pods, and last to the last pod. One that the change adds has no Service yet.
probe_pods() {
    ready='' unready='' last=''
    for index in $(seq 0 $((REPLICAS - 1))); do
        [ "$index" -lt 3 ] || getent hosts "$(host_of "$index")" >/dev/null || break
        last=$RELEASE-$index
        if is_ready "$(host_of "$index")"; then ready="$ready $last"; else unready="$unready $last"; fi
    done
}

# Also sets status, which names the nodes of the cluster. It is empty if none answers.
ask_nodes() {
    probe_pods
    # The context has only the first three pods, which may share a zone that is down.
    ! status=$(mqadmin addNode -n "$ALL_PODS" --status --output json 2>&1) || return 0
    echo "$status"
    # Only these causes show that nothing listens. A node that is slow or not trusted still runs.
    if echo "$status" | grep -Eiq 'no node answers.*(connection (refused|timed out)|no route|unreachable|not permitted|unknown host)'; then
        ready=
    elif [ -n "$ready" ] || [ "$READY_PODS" -gt 0 ]; then
        refuse "the nodes are too slow, or the new values don't trust their certificate or lack their password. If this change mends the cluster, repeat it with --no-hooks."
    fi
    status=
}

check_replicas() {
    beyond=
    for index in $(seq "$REPLICAS" 25); do
        node=$(host_of "$index")
        case $status in
            *"\"$node\""*) beyond=${beyond:+$beyond,}$node ;;
        esac
    done
    [ -z "$beyond" ] || refuse "replicas=$REPLICAS would stop nodes that the cluster still has. Keep replicas as it is, or remove them first:
  kubectl exec -n $NAMESPACE $RELEASE-0 -- mqadmin removeNode --node $beyond
  kubectl exec -n $NAMESPACE $RELEASE-0 -- mqadmin checkNodes --wait 3600"
}

keeps_pods() {
    [ "$UPDATE_STRATEGY" = OnDelete ] || [ "$PODS_CHECKSUM" = "${DEPLOYED_PODS_CHECKSUM:-}" ]
}

check_without_ready_pods() {
    if [ -n "$status" ] && [ "$READY_PODS" -gt 0 ]; then
        check_restarts # a NetworkPolicy hides only the port of the probe
        return
    fi
    [ -z "$SURPLUS_CLAIM" ] || refuse "no pod is ready, so the cluster may still need the claim $SURPLUS_CLAIM. Keep replicas as it is. $START_OVER"
    remedy="remove the pods with this command, which keeps all data, and repeat the $CHANGE:
  kubectl delete statefulset -n $NAMESPACE $RELEASE"
    if [ "$ROLLOUT" = stalled ] || { [ "$ROLLOUT" = unready ] && ! keeps_pods; }; then
        refuse "no pod is ready. Kubernetes would replace only the last one, which can't become ready alone. Unless they are just starting, $remedy"
    fi
    echo "No node runs or is ready, so the change can't interrupt any. If it replaces only the last pod, $remedy"
}

# A rollout begins with the last pod, and stops no other until that one is ready.
only_last_is_broken() {
    [ "$unready" = " $last" ] && echo "Only $last is not ready. It restarts first, and the others wait for it.
Kubernetes 1.35.0 to 1.35.3, and any with MaxUnavailableStatefulSet, leave it on the old values although Helm reports success. Then run:
  kubectl delete pod -n $NAMESPACE $last"
}

check_restarts() {
    if getent hosts "$(host_of "$REPLICAS")" >/dev/null; then
        mqadmin checkNodes --wait "$WAIT_SECONDS" || refuse "a cluster that is not whole may still need its last pods. Keep replicas as it is."
    elif keeps_pods; then
        echo "The change restarts no pod."
    elif ! only_last_is_broken && ! mqadmin checkNodes --wait "$WAIT_SECONDS"; then
        probe_pods
        only_last_is_broken || refuse "a restart could interrupt a cluster that is not whole. If these values mend it, upgrade to them with --set updateStrategy=OnDelete, and delete the pods that are not ready. Then set RollingUpdate again."
    fi
}
