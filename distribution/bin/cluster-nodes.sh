# Sourced by cluster. Its layout 'nodes' is the cluster of initCluster, with a loopback address for each node.
# shellcheck shell=sh

NODES='127.0.0.1 127.0.0.2 127.0.0.3'
BROKERS_OF_NODES=9

nodes_admin() {
    "$BIN_DIR/mqadmin" --context "$CLUSTERS/nodes/admin" "$@"
}

# Only Linux has all loopback addresses by itself.
require_addresses() {
    [ "$(uname)" != Linux ] || return 0
    for node in $NODES; do
        ifconfig lo0 | grep -Fq "inet $node " || fail "each node needs an address of its own. This adds them until the next reboot:
  sudo ifconfig lo0 alias 127.0.0.2 && sudo ifconfig lo0 alias 127.0.0.3"
    done
}

start_nodes() {
    require_addresses
    if [ ! -e "$CLUSTERS/nodes/admin" ]; then
        echo "Creating passwords and certificates ..."
        "$BIN_DIR/mqadmin" initCluster --nodes "$(echo "$NODES" | tr ' ' ,)" --sharedName localhost \
            --dir "$CLUSTERS/nodes" >/dev/null || exit
    fi
    (umask 077 && client_variables >"$CLUSTERS/nodes/env")
    echo "Starting the nodes ..."
    for node in $NODES; do
        # Without stateDir, they would share APOGEE_STATE_DIR.
        start_member "$node" mqnode "$CLUSTERS/nodes/$node" stateDir=.
    done
    for node in $NODES; do
        await_start "$node"
    done
    # checkNodes would take a minute more, in which a restarted node gets its lead back.
    end=$(($(date +%s) + 120))
    echo "Waiting for the nodes to elect their masters ..."
    while :; do
        ready=$(nodes_admin clusterList 2>/dev/null | grep -c ' broker-') || true
        [ "$ready" -lt "$BROKERS_OF_NODES" ] || break
        echo "$ready of $BROKERS_OF_NODES brokers are ready ..."
        [ "$(date +%s)" -lt "$end" ] || fail "$(nodes_admin checkNodes 2>&1)
The nodes keep running. Their logs are in $CLUSTERS/nodes."
        sleep 1
    done
    status_of_nodes
}

# A word for the shell, in quotes if it needs them.
quoted() {
    case $1 in
        *[!A-Za-z0-9_./:-]*) printf '%s\n' "$1" | sed "s/'/'\\\\''/g; s/.*/'&'/" ;;
        *) printf '%s\n' "$1" ;;
    esac
}

of_context() {
    quoted "$(sed -n "s/^$1=//p" "$CLUSTERS/nodes/admin/context.conf")"
}

client_variables() {
    cat <<END
export APOGEE_CONTEXT=$(quoted "$CLUSTERS/nodes/admin")
export NAMESRV_ADDR=$(of_context namesrvAddr)
export APOGEE_TLS_ENABLE=true APOGEE_TLS_CLIENT_TRUST_CERT_PATH=$(quoted "$CLUSTERS/nodes/admin/ca.pem")
export GRPC_DEFAULT_SSL_ROOTS_FILE_PATH="\$APOGEE_TLS_CLIENT_TRUST_CERT_PATH"
export ROCKETMQ_ACCESS_KEY=$(of_context accessKey) ROCKETMQ_SECRET_KEY=$(of_context secretKey)
END
}

status_of_nodes() {
    listed=
    ! any_runs || listed=$(nodes_admin clusterList 2>/dev/null)
    for node in $NODES; do
        if runs "$node"; then
            sets=$(echo "$listed" | awk -v "host=$node:" '$3 == "0" && index($4, host) == 1 { printf ", %s", $2 }')
            echo "$node  running  console https://$node:8280${sets:+  master of ${sets#, }}"
        else
            echo "$node  stopped"
        fi
    done
    cat <<END
For mqadmin and the examples:  . $(quoted "$CLUSTERS/nodes/env")
The console's user is admin. Its password is then in \$ROCKETMQ_SECRET_KEY.
Data and logs: $CLUSTERS/nodes
END
}

# All at once, because none would be left to take over.
stop_nodes() {
    stopping=
    for node in $NODES; do
        ! runs "$node" || { kill "${pid:?}" && stopping="$stopping $node"; }
    done
    for node in $stopping; do
        await_stop "$node"
    done
}
