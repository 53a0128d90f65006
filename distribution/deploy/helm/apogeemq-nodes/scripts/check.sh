#!/bin/sh
# Fails if the new values are wrong, or if the cluster can't take the change.
set -eu

mounted=/etc/apogeemq

refuse() {
    echo "Nothing was changed: $1"
    [ "$CHANGE" != rollback ] || echo "Helm leaves a refused rollback pending, which blocks upgrades. This ends that:
  kubectl delete secret -n $NAMESPACE -l owner=helm,name=$RELEASE,status=pending-rollback"
    exit 1
}

export APOGEE_CONTEXT=/tmp/context.conf
cat "$mounted/context.conf" >"$APOGEE_CONTEXT"
ln -sf /etc/apogeemq-tls /tmp/tls

# shellcheck source=check-values.sh
. "$mounted/check-values.sh"
# shellcheck source=check-cluster.sh
. "$mounted/check-cluster.sh"

check_settings
[ "$CHANGE" = rollback ] || check_declarations

ask_nodes
check_replicas
if [ -z "$ready" ]; then
    check_without_ready_pods
else
    check_fixed_settings
    check_restarts
fi
