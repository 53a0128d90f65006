#!/bin/sh
# Ends when the cluster can spare this node. The caller limits the time.
set -u

# Kubernetes drops the output of a hook, so it goes to the pod's log.
if [ -w /proc/1/fd/1 ]; then
    exec >/proc/1/fd/1 2>&1
fi

# The first name tells an uninstall from an outage of DNS.
service_is_gone() {
    getent hosts "kubernetes.default.svc.$CLUSTER_DOMAIN" >/dev/null && ! getent hosts "$APOGEE_NODE_NAME" >/dev/null
}

is_in_sync_nowhere() {
    sets=$(mqadmin getSyncStateSet) && [ -n "$sets" ] || return
    ! echo "$sets" | grep '^InSyncReplica' | grep -qF "'$APOGEE_NODE_NAME:"
}

# Without these files, the pod still waits to join, or its cluster has never begun.
[ -e /var/lib/apogeemq/joined ] || [ -e /var/lib/apogeemq/plan ] || exit 0

until service_is_gone || mqadmin checkNodes --stop "$APOGEE_NODE_NAME" --wait 10 || is_in_sync_nowhere; do
    sleep 1
done
