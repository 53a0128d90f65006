#!/bin/sh
# Makes the pod's volume a node's folder, adds the node to the cluster if it is new, and runs it.
set -eu

mounted=/etc/apogeemq
folder=/var/lib/apogeemq

# Through links, renewed files arrive. Existing ones stay, so that a node starts on a full disk.
link_into() {
    mkdir -p "$1"
    for name in node.conf secrets.conf password.key tls; do
        [ -L "$1/$name" ] || ln -sf "$mounted/$name" "$1/"
    done
}

# The mounted context also names the pods that have yet to join, which addNode would take for dead nodes.
join() {
    rm -rf /tmp/join
    link_into /tmp/join/admin
    sed '/^namesrvAddr=/s/\([^;]*;[^;]*;[^;]*\).*/\1/' "$mounted/context.conf" >/tmp/join/admin/context.conf
    status=$(mqadmin addNode --context /tmp/join/admin --status --output json) || return
    case $status in
        *"\"$APOGEE_NODE_NAME\""*) return 0 ;;
    esac
    joining=$APOGEE_NODE_NAME
    # The image may be of a release that knows no zones.
    if [ -n "${APOGEE_NODE_ZONE:-}" ] && mqadmin help spreadZones >/dev/null 2>&1; then
        joining=$joining@$APOGEE_NODE_ZONE
    fi
    # After a success it advises steps that a pod does not need.
    if ! output=$(mqadmin addNode --context /tmp/join/admin --nodes "$joining" --certificates "$mounted/tls" 2>&1); then
        echo "$output"
        case $output in
            *@ZONE*) echo "Give this pod's machine the label of its zone, and delete the pod. Before Kubernetes 1.35, also set zoneFromNodeLabel." ;;
        esac
        # A new cluster begins only when each further pod has said that it has no data.
        mqadmin foundCluster --context /tmp/join/admin --without "$APOGEE_NODE_NAME" >/dev/null 2>&1
        return 1
    fi
}

# A container's first process ignores a signal without a handler.
trap 'exit 143' TERM

if [ -e "$folder/restoring" ]; then
    echo "A restore into this pod's claim has not finished. Repeat the restore, or delete the claim."
    exit 1
fi

link_into "$folder"
# A copy, because removeNode writes to it.
mkdir -p "$APOGEE_CONTEXT"
ln -sf "$mounted/tls" "$mounted/secrets.conf" "$APOGEE_CONTEXT/"
cat "$mounted/context.conf" >"$APOGEE_CONTEXT/context.conf"

# With zoneFromNodeLabel, an init container has written the file.
if [ -s /tmp/zone ]; then
    APOGEE_NODE_ZONE=$(cat /tmp/zone)
    export APOGEE_NODE_ZONE
fi
[ -n "${APOGEE_NODE_ZONE:-}" ] || unset APOGEE_NODE_ZONE

if [ "$POD_INDEX" -ge 3 ]; then
    if [ -e "$folder/plan" ]; then
        echo "This node has joined before. If it was removed since, lower replicas, or delete its claim and its pod to add it again."
    else
        until join; do
            echo "This node could not join yet, and tries again."
            sleep 10
        done
        rm -rf /tmp/join
    fi
    # The only set is on the first three nodes, so this one has no broker until the plan arrives.
    set -- "nodes=$(sed -n 's/^nodes=//p' "$mounted/node.conf"),$APOGEE_NODE_NAME" replicaSets=1
fi

# Three pods that have lost their claims must not found a second cluster beside the others.
later=$(sed -n 's/:9876//g; s/^namesrvAddr=//p' "$mounted/context.conf" | cut -d ';' -f 4-)
if [ -n "$later" ] && [ ! -e "$folder/plan" ]; then
    export APOGEE_LATER_NODES="$later"
fi

if [ -n "${EXTERNAL_HOST:-}" ]; then
    set -- "$@" "externalAddress=$EXTERNAL_HOST:$((EXTERNAL_FIRST_PORT + POD_INDEX * EXTERNAL_PORTS_PER_POD))"
fi

# The administrator is only for mqadmin, and a large heap or an agent's port only for the node.
unset ROCKETMQ_ACCESS_KEY ROCKETMQ_SECRET_KEY APOGEE_CONTEXT
export JAVA_OPT="${JAVA_OPT:-} ${NODE_JAVA_OPT:-}"
exec mqnode "$folder" "$@"
