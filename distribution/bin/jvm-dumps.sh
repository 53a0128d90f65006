# Sourced by mq-env.sh. Bounds what a JVM leaves behind when it dies. These files often share a disk with the
# stores, which delete unread messages when it fills up.
# shellcheck shell=sh

# starts_server PROGRAM [argument ...]
starts_server() {
    case "$* " in
        mqadmin* | mqstore* | *' -'[hp]' '* | *' --help '* | *' --print'*) return 1 ;;
    esac
}

# tidy_dumps DIRECTORY: keeps only the newest heap dump, and none on a disk that is over 80 % full.
# It gets another name, since the JVM overwrites no dump, and has the same process id in each container.
tidy_dumps() {
    kept=$1/last.hprof
    for dump in "$1"/java_pid*.hprof; do
        [ -f "$dump" ] || continue
        if [ -n "$(find "$kept" -newer "$dump" 2>/dev/null)" ]; then rm -f "$dump"; else mv -f "$dump" "$kept"; fi
    done
    for part in "$1"/java_pid*.hprof.p[0-9]*; do # of Java 22 or newer, killed during a dump
        [ ! -f "$part" ] || rm -f "$part"
    done
    [ -f "$kept" ] || return 0
    used=$(df -P "$1" | sed -n '2s/.* \([0-9][0-9]*\)% .*/\1/p')
    if [ "${used:-0}" -gt 80 ] && rm -f "$kept"; then
        echo "deleted the heap dump '$kept', because its disk is $used % full; to keep dumps, set -XX:HeapDumpPath to another disk" >&2
    fi
}
