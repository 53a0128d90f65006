# Sourced by measure.sh: one memory cgroup for a measuring script, in version 1 or 2. Creating it needs root, or
# 'systemd-run --user --scope'.
# shellcheck shell=sh
own_cgroup=$(sed -n 's/^[0-9]*:memory://p' /proc/self/cgroup)
if [ -n "$own_cgroup" ]; then # version 1
    own_cgroup=/sys/fs/cgroup/memory$own_cgroup
    cgroup=$own_cgroup/apogeemq.$$
    cgroup_limit=memory.limit_in_bytes
    cgroup_swap=memory.swappiness
    no_limit=-1
else
    own_cgroup=/sys/fs/cgroup$(sed -n 's/^0:://p' /proc/self/cgroup)
    cgroup=$own_cgroup/apogeemq.$$
    # Only the root can have both processes and children with limits. Elsewhere ours is a sibling.
    grep -qw memory "$own_cgroup/cgroup.subtree_control" 2>/dev/null || [ "$own_cgroup" = /sys/fs/cgroup/ ] \
        || cgroup=${own_cgroup%/*}/apogeemq.$$
    cgroup_limit=memory.max
    cgroup_swap=memory.swap.max
    no_limit=max
fi

# What this shell starts in between runs in the cgroup.
enter_cgroup() { echo $$ >"$cgroup/cgroup.procs"; }
leave_cgroup() { echo $$ >"$own_cgroup/cgroup.procs"; }

create_cgroup() {
    mkdir "$cgroup" && [ -w "$cgroup/$cgroup_limit" ] && [ -w "$own_cgroup/cgroup.procs" ] \
        && enter_cgroup && leave_cgroup || return 1
    [ ! -e "$cgroup/$cgroup_swap" ] || echo 0 >"$cgroup/$cgroup_swap"
}

remove_cgroup() {
    [ -d "$cgroup" ] || return 0
    ! grep -qx $$ "$cgroup/cgroup.procs" || leave_cgroup
    rmdir "$cgroup" 2>/dev/null || { sleep 2 && rmdir "$cgroup"; } # a last process may be ending
}

limit_cgroup() { echo $(($1 << 20)) >"$cgroup/$cgroup_limit"; } # MiB

# Runs a command while the cgroup has so much page cache beside its heaps, which may grow. Without a cgroup, just runs it.
with_page_cache() ( # MiB, command...
    mebibytes=$1
    shift
    if [ -d "$cgroup" ]; then
        while :; do
            heaps=$(awk '$1 == "rss" || $1 == "anon" {printf "%d", $2 / 1048576}' "$cgroup/memory.stat")
            limit_cgroup $((heaps + mebibytes)) || true # refused while too much is dirty
            sleep 1
        done 2>/dev/null &
        trap 'kill $!; wait $! 2>/dev/null || true; echo "$no_limit" >"$cgroup/$cgroup_limit"' EXIT
        trap 'exit 130' INT TERM
    fi
    "$@"
)
