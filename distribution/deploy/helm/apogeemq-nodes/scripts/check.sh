#!/bin/sh
# Fails if the cluster has a node beyond REPLICAS, or is not whole.
set -eu

refuse() {
    echo "Nothing was changed: $1"
    echo "If a refused rollback stays pending in 'helm history', roll back to the deployed revision with --no-hooks."
    exit 1
}

skipping="If this change mends the cluster, repeat it with --no-hooks."

export APOGEE_CONTEXT=/tmp/context.conf
printf '%s\n' "$CONTEXT" >"$APOGEE_CONTEXT"
ln -sf /etc/apogeemq-tls /tmp/tls

# The context has only the first three pods, which may share a zone that is down.
if ! status=$(mqadmin addNode -n "$ALL_PODS" --status --output json 2>&1); then
    echo "$status"
    # Only these causes show that nothing listens. A node that is slow or not trusted still runs.
    if echo "$status" | grep -Eiq 'no node answers.*(connection (refused|timed out)|no route|unreachable|not permitted|unknown host)'; then
        [ -z "$SURPLUS_CLAIM" ] || refuse "no node answers, so the cluster may still need the claim $SURPLUS_CLAIM. Keep replicas as it is."
        echo "No node runs, so the change can't interrupt any."
        exit 0
    fi
    refuse "the nodes are too slow, or the new values don't trust their certificate or lack their password. $skipping"
fi

beyond=
for index in $(seq "$REPLICAS" 25); do
    node=$RELEASE-$index.$NAMESPACE.svc.$CLUSTER_DOMAIN
    case $status in
        *"\"$node\""*) beyond=${beyond:+$beyond,}$node ;;
    esac
done
[ -z "$beyond" ] || refuse "replicas=$REPLICAS would stop nodes that the cluster still has. Keep replicas as it is, or remove them first:
  kubectl exec -n $NAMESPACE $RELEASE-0 -- mqadmin removeNode --node $beyond
  kubectl exec -n $NAMESPACE $RELEASE-0 -- mqadmin checkNodes --wait 3600"

mqadmin checkNodes --wait "$WAIT_SECONDS" || refuse "a restart could interrupt a cluster that is not whole. $skipping"
