# Sourced by mq-env.sh. Sizes a server's memory, and chooses its collector, by the machine or container.
# shellcheck shell=sh

# server_memory MIB: prints the size of a server's heap and of its direct memory. Reduces it if the machine or
# container has too little memory for both and the JVM's overhead, because the kernel might kill the server.
server_memory() {
    memory_within "$1" "$(available_memory)"
}

# memory_within MIB AVAILABLE_MIB
memory_within() {
    fitting=$((($2 - 128) / 2))
    if [ "$fitting" -lt 32 ]; then
        echo "only $2 MiB of memory for this process: it may be killed; provide 256 MiB or more" >&2
        fitting=32
    fi
    [ "$fitting" -lt "$1" ] || fitting=$1
    echo "${fitting}m"
}

# heap_for AVAILABLE_MIB: an eighth. With as much direct memory, three quarters stay for the page cache.
heap_for() {
    eighth=$(($1 / 8))
    memory_within $((eighth < 256 ? 256 : eighth > 8192 ? 8192 : eighth)) "$1"
}

# direct_for HEAP_MIB AVAILABLE_MIB: as much as the heap. Beside a large one, only half of what that leaves.
direct_for() {
    wanted=$((($2 - $1 - 128) / 2))
    [ "$wanted" -lt "$1" ] || wanted=$1
    memory_within $((wanted < 256 ? 256 : wanted)) "$2" 2>/dev/null
}

# collector_for PROGRAM HEAP_MIB CORES: G1 keeps pauses short, but costs more. A node always needs it, because one
# full collection of the serial collector can last long enough for an election.
collector_for() {
    if [ "$1" = node ] || { [ "$2" -ge 2048 ] && [ "${3:-1}" -ge 4 ]; }; then echo UseG1GC; else echo UseSerialGC; fi
}

# initial_heap_option AVAILABLE_MIB COLLECTOR: the JVM would begin with a sixty-fourth, and an idle server would
# slowly fill the young part of that. G1 lets that part grow twice as large.
initial_heap_option() {
    case $(given_options) in
        *-Xm[snx]* | *HeapSize=* | *NewSize=* | *-XX:MaxRAM* | *-XX:InitialRAM*) ;;
        *) if [ "$2" = UseG1GC ] && [ "$1" -ge 1024 ]; then echo -Xms128m; elif [ $(($1 / 64)) -gt 256 ]; then echo -Xms256m; fi ;;
    esac
}

# Memory of the machine in MiB, or the limit of the container, the service or its slice if lower.
available_memory() {
    least=$(sed -n 's/^MemTotal: *\([0-9]*\) kB$/\1/p' /proc/meminfo 2>/dev/null) \
        || least=$(($(sysctl -n hw.memsize 2>/dev/null || echo $((2 << 30))) / 1024)) # macOS, or a guess
    least=$((least / 1024))
    lower_to_cgroups memory memory_of_cgroup
    echo "$least"
}

# The same, unless the operator tells the JVM another size.
jvm_memory() {
    if told=$(given_value -XX:MaxRAM); then echo $(($(kibibytes "$told") >> 10)); else available_memory; fi
}

# Cores of the machine, or the CPU quota of the container if lower.
available_cores() {
    least=$(nproc 2>/dev/null || getconf _NPROCESSORS_ONLN 2>/dev/null || echo 1)
    lower_to_cgroups cpu cores_of_cgroup
    echo "$least"
}

# limit_options JAVA_FEATURE: tells the JVM the limits of its container. Some JDKs before 25 miss them on newer
# kernels (JDK-8346874), and would size threads and a share of memory by the machine.
limit_options() {
    case $(given_options) in *-XX:-UseContainerSupport*) return ;; esac
    ! has_limit cpu cores_of_cgroup || unless_given "-XX:ActiveProcessorCount=$(available_cores)"
    [ "${1:-17}" -ge 25 ] || ! has_limit memory memory_of_cgroup || unless_given "-XX:MaxRAM=$(available_memory)m"
}

# has_limit CONTROLLER READER. Version 1 of cgroups writes "none" as a huge number.
has_limit() {
    least=$((1 << 30))
    lower_to_cgroups "$@"
    [ "$least" -lt $((1 << 30)) ]
}

# lower_to_cgroups CONTROLLER READER: lowers least to the limits of this process, in versions 2 and 1 of cgroups.
lower_to_cgroups() {
    lower_to_cgroup /sys/fs/cgroup "$(sed -n 's/^0:://p' /proc/self/cgroup 2>/dev/null)" "$2"
    lower_to_cgroup "/sys/fs/cgroup/$1" "$(sed -En "s/^[0-9]*:(.*,)?$1(,[^:]*)?://p" /proc/self/cgroup 2>/dev/null)" "$2"
}

# lower_to_cgroup MOUNT GROUP READER: the same for one group and all above it. A reader sets limit, or fails.
lower_to_cgroup() {
    if "$3" "$1$2" 2>/dev/null && [ "$limit" -lt "$least" ]; then
        least=$limit
    fi
    case $2 in */*) lower_to_cgroup "$1" "${2%/*}" "$3" ;; esac
}

memory_of_cgroup() {
    read -r bytes <"$1/memory.max" || read -r bytes <"$1/memory.limit_in_bytes" || return
    [ "$bytes" != max ] && limit=$((bytes >> 20))
}

cores_of_cgroup() {
    read -r quota period <"$1/cpu.max" \
        || { read -r quota <"$1/cpu.cfs_quota_us" && read -r period <"$1/cpu.cfs_period_us"; } || return
    [ "$quota" != max ] && [ "$quota" -gt 0 ] && limit=$(((quota + period - 1) / period))
}
