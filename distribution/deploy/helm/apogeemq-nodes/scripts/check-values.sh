# Sourced by check.sh. Tries the new values with the new image.
# shellcheck shell=sh disable=SC2154

# The other options may need the memory or the files of a node.
portable_java_options() (
    set -f
    for option in $NODE_JAVA_OPT; do
        case $option in
            *PreTouch* | *LargePages*) ;;
            -Xmx* | -Xss* | -XX:[+-]*) printf ' %s' "$option" ;;
        esac
    done
)

check_settings() {
    ln -sf "$mounted/node.conf" "$mounted/secrets.conf" "$mounted/password.key" /tmp/tls /var/lib/apogeemq/
    if ! output=$(
        unset ROCKETMQ_ACCESS_KEY ROCKETMQ_SECRET_KEY APOGEE_CONTEXT
        APOGEE_CLASS_ARCHIVE=off JAVA_OPT="${JAVA_OPT:-}$(portable_java_options)" mqnode /var/lib/apogeemq -p 2>&1
    ); then
        echo "$output"
        refuse "no node would start with these values. Correct settings, extraEnv or javaOptions."
    fi
}

check_fixed_settings() {
    [ -n "${DEPLOYED_SETTINGS:-}" ] || return 0
    for key in brokerClusterName replicaSetPrefix mappedFileSizeCommitLog mappedFileSizeConsumeQueue; do
        old=$(printf '%s\n' "$DEPLOYED_SETTINGS" | sed -n "s/^$key=//p")
        [ "$old" != "$(sed -n "s/^$key=//p" "$mounted/node.conf")" ] || continue
        # While a pod is broken, the change may be the way back.
        if [ -z "$unready" ] || mqadmin checkNodes --wait 10; then
            refuse "the nodes' data depends on settings.$key. Leave it ${old:+at }${old:-unset}."
        fi
    done
}

# The command also finds mistakes while the cluster is down. That it is down is left to the other checks.
check_declarations() {
    set --
    for file in "$mounted"/*.yaml; do
        [ ! -e "$file" ] || set -- "$@" -f "$file"
    done
    if [ $# -gt 0 ] && ! output=$(mqadmin apply "$@" --dryRun --wait 0 2>&1) \
        && echo "$output" | grep -v "yaml' is empty" | grep -Eq "$mounted/[a-z]*[.]yaml|still differs"; then
        echo "$output"
        # The chart has written that file, so the numbers of its lines tell the user nothing.
        for line in $(echo "$output" | sed -n 's/.*values[.]yaml:\([0-9][0-9]*\):.*/\1/p' | uniq); do
            echo "Line $line is at$(sed -n "/^  [^ ]/h; ${line}{/^   /{x;G;};p;}" "$mounted/values.yaml" | tr -s ' \n' ' ')"
        done
        refuse "correct the topics, groups or users. If they need new settings, nodes or a new image, upgrade those first."
    fi
}
