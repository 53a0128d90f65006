# Sourced by mq-env.sh. Fits the default heap, collector and compilers to the operator's options: the JVM refuses
# to start with two collectors, or with an initial heap above the maximum.
# shellcheck shell=sh

# Prints the operator's options in the order in which the JVM reads them, with those in option files.
given_options() {
    for option in ${JAVA_TOOL_OPTIONS:-} ${JDK_JAVA_OPTIONS:-} ${JAVA_OPT:-} ${JAVA_OPT_EXT:-} ${_JAVA_OPTIONS:-}; do
        case $option in
            @* | -XX:VMOptionsFile=*) awk '{ sub(/#.*/, ""); gsub(/["\r]/, ""); print }' "${option#*[@=]}" 2>/dev/null ;;
            *) printf '%s\n' "$option" ;;
        esac
    done
}

# kibibytes SIZE: converts a size such as 512m. Prints 0 for anything else, which the JVM will judge.
kibibytes() {
    digits=${1%[kKmMgGtT]}
    case $digits in
        '' | 0* | *[!0-9]*) digits=0 ;;
    esac
    case $1 in
        *[kK]) echo "$digits" ;;
        *[mM]) echo $((digits << 10)) ;;
        *[gG]) echo $((digits << 20)) ;;
        *[tT]) echo $((digits << 30)) ;;
        *) echo $(((digits + 1023) >> 10)) ;;
    esac
}

# percent_of MIB PERCENT: prints a size.
percent_of() {
    awk -v all="$1" -v percent="$2" 'BEGIN { printf "%dm", all * percent / 100 }'
}

# given_value NAME: prints the operator's last value of an option such as -XX:MaxRAM, or fails.
given_value() {
    value=
    for option in $(given_options); do
        case $option in "$1"=*) value=${option#*=} ;; esac
    done
    [ -n "$value" ] && echo "$value"
}

# heap_option DEFAULT: prints -Xmx, large enough for the operator's other sizes, unless they set a maximum.
heap_option() {
    maximum=$1
    for option in $(given_options); do
        case $option in
            -Xmx* | -XX:MaxHeapSize=* | -XX:MaxRAMPercentage=* | -XX:MaxRAMFraction=*) return ;;
            -Xms*) needed=$(kibibytes "${option#-Xms}") ;;
            -XX:InitialHeapSize=* | -XX:MinHeapSize=* | -XX:SoftMaxHeapSize=*) needed=$(kibibytes "${option#*=}") ;;
            -Xmn*) needed=$((2 * $(kibibytes "${option#-Xmn}"))) ;; # as much again for the old generation
            -XX:NewSize=* | -XX:MaxNewSize=*) needed=$((2 * $(kibibytes "${option#*=}"))) ;;
            -XX:InitialRAMPercentage=*) needed=$(kibibytes "$(percent_of "$(jvm_memory)" "${option#*=}")") ;;
            *) continue ;;
        esac
        [ "$needed" -le "$(kibibytes "$maximum")" ] || maximum=${needed}k
    done
    echo "-Xmx$maximum"
}

# heap_mebibytes DEFAULT AVAILABLE_MIB: prints about how large the heap will be.
heap_mebibytes() {
    size=
    share=$1
    for option in $(heap_option "$1") $(given_options); do
        case $option in
            -Xmx*) size=${option#-Xmx} ;;
            -XX:MaxHeapSize=*) size=${option#*=} ;;
            -XX:MaxRAMPercentage=*) share=$(percent_of "$2" "${option#*=}") ;;
        esac
    done
    echo $(($(kibibytes "${size:-$share}") >> 10))
}

# unless_given OPTION ...: prints those of these options that the operator has not set. The command line
# would override JAVA_TOOL_OPTIONS and JDK_JAVA_OPTIONS.
unless_given() {
    given=$(given_options)
    for option; do
        case $option in
            -Xss*) name=-Xss other=-XX:ThreadStackSize= ;;
            -XX:[+-]*) name=-XX:+${option#-XX:?} other=-XX:-${option#-XX:?} ;;
            *) name=${option%%=*}= other=${option%%=*}= ;;
        esac
        case $given in
            *"$name"* | *"$other"*) ;;
            *) echo "$option" ;;
        esac
    done
}

# Sends the JVM's warnings to standard error, because scripts parse standard output. -Xlog:disable would also end
# the logs that the JVM has been given before its command line.
log_options() {
    case $(JAVA_OPT='' JAVA_OPT_EXT='' _JAVA_OPTIONS='' given_options) in
        *-Xlog* | *-verbose*) ;;
        *) echo -Xlog:disable '-Xlog:all=warning,cds*=off:stderr' ;;
    esac
}

# collector_options DEFAULT: prints options that leave one collector on: the operator's last choice, else the default.
collector_options() {
    chosen=$1
    for option in $(given_options); do
        case $option in
            -XX:+UseSerialGC | -XX:+UseParallelGC | -XX:+UseG1GC | -XX:+UseZGC | -XX:+UseShenandoahGC | -XX:+UseEpsilonGC)
                [ -z "$chosen" ] || echo "-XX:-$chosen"
                chosen=${option#-XX:+}
                ;;
            "-XX:-$chosen") chosen= ;;
        esac
    done
    [ -z "$chosen" ] || echo "-XX:+$chosen"
}

# compiler_options JAVA_HOME PROGRAM: prints the options of the JIT compilers. A JVM refuses those of a compiler that it
# lacks: Zero has none, and the client and minimal JVMs have only the first.
compiler_options() {
    [ ! -d "$1/lib/zero" ] || return 0
    unless_given -XX:CICompilerCount=2
    if [ -d "$1/lib/client" ] || [ -d "$1/lib/minimal" ]; then return 0; fi
    unless_given -XX:FreqInlineSize=120
    case ${2:-} in
        # gRPC and TLS spread the work over thousands of methods, which are slow while they are profiled. The second
        # compiler gets through them sooner if it calls what it has compiled already, instead of inlining it again.
        # Java 17 would also sweep the whole code cache after every few compilations.
        node | proxy) unless_given -XX:InlineSmallCode=500 -XX:SweeperThreshold=15 ;;
        # A later second compiler makes a start cheaper.
        *) unless_given -XX:Tier4InvocationThreshold=15000 -XX:Tier4MinInvocationThreshold=2000 \
            -XX:Tier4CompileThreshold=200000 -XX:Tier4BackEdgeThreshold=400000 ;;
    esac
}
