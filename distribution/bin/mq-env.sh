# Sourced by the start scripts in this directory. POSIX sh.
# Sets APOGEE_HOME (the installation: lib/, conf/), state_dir (logs/) and JAVA (the command), and
# defines run_java. Uses APOGEE_STATE_DIR, JAVA_HOME, JAVA_OPT and JAVA_OPT_EXT (last, so it takes precedence).

# Directory of the called script, with symbolic links resolved.
script_dir() {
    script=$1
    while [ -L "$script" ]; do
        target=$(readlink "$script")
        case $target in
            /*) script=$target ;;
            *) script=$(dirname "$script")/$target ;;
        esac
    done
    cd "$(dirname "$script")" >/dev/null && pwd -P
}

fail() {
    echo "$1" >&2
    exit 2
}

BIN_DIR=$(script_dir "$0")
# With its links unresolved. A server looks beside it for the data of an earlier installation.
called_in=$(CDPATH='' cd "${APOGEE_HOME:-$(dirname "$0")/..}" 2>/dev/null && pwd -L) || called_in=$BIN_DIR
if [ -z "${APOGEE_HOME:-}" ]; then
    APOGEE_HOME=$(dirname "$BIN_DIR")
    if [ ! -d "$APOGEE_HOME/lib" ]; then
        # A source checkout: run the build in target/.
        for built in "$APOGEE_HOME"/target/apogeemq-*/apogeemq-*/lib; do
            [ -d "$built" ] && APOGEE_HOME=$(dirname "$built")
        done
    fi
fi
[ -d "$APOGEE_HOME/lib" ] || fail "no lib/ in '$APOGEE_HOME': build it first with 'mvn package', or set APOGEE_HOME to an unpacked distribution"
APOGEE_HOME=$(cd "$APOGEE_HOME" && pwd -P) # canonical path, by which mqshutdown finds servers

# Every program answers --version here, which needs no Java. The version is in the names of our jars.
if [ "${1:-}" = --version ]; then
    commit=$(cat "$APOGEE_HOME/lib/commit.txt" 2>/dev/null) || commit=
    for jar in "$APOGEE_HOME"/lib/apogeemq-common-*.jar; do
        version=${jar##*/apogeemq-common-}
        echo "${0##*/} (ApogeeMQ) ${version%.jar}${commit:+, commit $commit}"
    done
    exit 0
fi

. "$BIN_DIR/jvm-options.sh"
. "$BIN_DIR/jvm-memory.sh"
. "$BIN_DIR/jvm-dumps.sh"

state_dir=$APOGEE_HOME
archive_dir=$APOGEE_HOME/lib
if [ -n "${APOGEE_STATE_DIR:-}" ]; then
    case $APOGEE_STATE_DIR in
        /*) ;;
        *) APOGEE_STATE_DIR=$PWD/$APOGEE_STATE_DIR ;; # members of a cluster start in other directories
    esac
    state_dir=$APOGEE_STATE_DIR
    archive_dir=$state_dir/cache
fi

# Keeps the C library's error texts in English: Java shows an exceeded disk quota only by its text.
export LANGUAGE=C

if [ -n "${JAVA_HOME:-}" ]; then
    JAVA=$JAVA_HOME/bin/java
    [ -x "$JAVA" ] || fail "JAVA_HOME is '$JAVA_HOME', but '$JAVA' does not exist; set it to Java 17 or newer"
else
    JAVA=$(command -v java) || fail "no java on the PATH: install Java 17 or newer, or set JAVA_HOME"
fi

more_jars= # set by with_controller

# Appends the controller's jars to the class path. They come last, because the class archive is made without.
with_controller() {
    more_jars=:$APOGEE_HOME/lib/controller/*
}

collector=UseSerialGC # these two are set by run_sized
initial_heap=

# run_java PROGRAM HEAP DIRECT MAIN [argument ...]: replaces this shell with the JVM.
run_java() {
    program=$1
    heap=$2
    direct=$3
    main=$4
    shift 4
    find_class_archive
    set -- -cp "$APOGEE_HOME/lib/*$more_jars" "$main" "$@"
    set -f
    if [ -e "$archive" ] && ! given_options | grep -Eq 'SharedArchiveFile|ArchiveClassesAtExit|-XX:AOT'; then
        set -- "-XX:SharedArchiveFile=$archive" "$@"
    fi
    given_value -XX:HeapDumpPath >/dev/null || set -- "-XX:HeapDumpPath=$(dump_path "$program" "$@")" "$@"
    given_value -XX:ErrorFile >/dev/null || set -- "-XX:ErrorFile=$(crash_dir)/hs_err_$program.log" "$@"
    if native_dir=$(other_native_dir); then
        find "$native_dir" -name 'liblz4-java-*' -mmin +10 -exec rm -f {} + 2>/dev/null # each kill leaves a copy
        for property in java.io.tmpdir io.netty.native.workdir ZstdTempFolder; do
            given_value "-D$property" >/dev/null || set -- "-D$property=$native_dir" "$@"
        done
    fi
    # The JVM ignores an outdated class archive, as in a copied installation.
    # A start is cheaper without Netty's leak detector and flight recorder events.
    # With a compiler thread for most cores, a large machine would need over 200 MiB more than server_memory allows for.
    # Inlining only small methods halves the work of the second compiler, and the code is as fast.
    # Below MetaspaceSize, loading classes causes no full collection.
    # The unquoted words are lists of options: they are split, but not expanded as file patterns.
    # shellcheck disable=SC2046,SC2086
    exec "$JAVA" $(replaced_classes "$program") $(log_options) $(native_access) $(idle_options) $(page_options "$program") $(heap_option "$heap") $(compiler_options "$(java_home)" "$program") \
        $(limit_options "$(java_feature)") \
        $(unless_given "-XX:MaxDirectMemorySize=$direct" -Xss512k -XX:ReservedCodeCacheSize=48m -XX:-UsePerfData \
            -XX:MetaspaceSize=96m -Dio.netty.leakDetection.level=disabled -Dio.netty.jfr.enabled=false \
            -XX:+ExitOnOutOfMemoryError -XX:+HeapDumpOnOutOfMemoryError -XX:-CreateCoredumpOnCrash \
            -XX:-DumpReplayDataOnError) $initial_heap \
        ${JAVA_OPT:-} \
        "-Dapogeemq.calledIn=$called_in" "-Dapogeemq.home=$APOGEE_HOME" "-Dapogeemq.program=$program" \
        ${JAVA_OPT_EXT:-} $(collector_options "$collector") "$@"
}

# replaced_classes PROGRAM: prints an option that has no effect. Health checks and stop scripts that were
# written for RocketMQ search the command lines for its main classes. It comes first, since ps may cut a line.
replaced_classes() {
    option=-Dapogeemq.replaces=org.apache.rocketmq
    case $1 in
        broker) echo "$option.broker.BrokerStartup" ;;
        namesrv) echo "$option.namesrv.NamesrvStartup" ;;
        controller) echo "$option.controller.ControllerStartup" ;;
        proxy) echo "$option.proxy.ProxyStartup" ;;
        standalone | node) echo "$option.broker.BrokerStartup,org.apache.rocketmq.namesrv.NamesrvStartup" ;;
    esac
}

# make_private FOLDER: creates it if it is missing, closed to other accounts. Its group keeps its rights below a
# setgid folder, such as a volume of Kubernetes' fsGroup.
make_private() {
    [ -d "$1" ] || (
        mkdir -p "$(dirname "$1")" || exit
        if [ -g "$(dirname "$1")" ]; then umask o-rwx; else umask go-rwx; fi
        mkdir -p "$1"
    ) 2>/dev/null
}

# dump_path PROGRAM [argument ...]: prints where a heap dump goes. Only the start of a server creates and tidies
# the directory. Everything else gets a fixed name, which the JVM does not overwrite.
dump_path() {
    if starts_server "$@" && make_private "$state_dir" && make_private "$state_dir/logs"; then
        (set +f && tidy_dumps "$state_dir/logs")
        echo "$state_dir/logs"
    else
        echo "$(crash_dir)/$1.hprof"
    fi
}

crash_dir() {
    if [ -d "$state_dir/logs" ] && [ -w "$state_dir/logs" ]; then echo "$state_dir/logs"; else echo .; fi
}

# run_sized PROGRAM MAIN [argument ...]: the same for a server whose memory grows with the machine or container.
run_sized() {
    set -f
    available=$(jvm_memory)
    heap=$(heap_for "$available")
    chosen_heap=$(heap_mebibytes "$heap" "$available")
    collector=$(collector_for "$1" "$chosen_heap" "$(given_value -XX:ActiveProcessorCount || available_cores)")
    initial_heap=$(initial_heap_option "$available" "$collector")
    set +f
    program=$1
    shift
    run_java "$program" "$heap" "$(direct_for "$chosen_heap" "$available")" "$@"
}

# Netty, zstd and lz4 unpack their native libraries into the temporary directory. If nothing can run there, as
# with noexec, prints a directory to use instead. Otherwise fails.
other_native_dir() {
    ! can_run_in "$(given_value -Djava.io.tmpdir || echo /tmp)" || return 1
    make_private "$(dirname "$archive_dir")" || true
    for candidate in "$archive_dir/native" ${HOME:+"$HOME/.cache/apogeemq"}; do
        if mkdir -p "$candidate" 2>/dev/null && can_run_in "$candidate"; then
            echo "$candidate"
            return 0
        fi
    done
    return 1
}

can_run_in() (
    probe=$(mktemp "$1/apogeemq.XXXXXX") || exit 1
    trap 'rm -f "$probe"' EXIT
    chmod u+x "$probe" && "$probe"
) 2>/dev/null

# Suppresses the warnings of newer Javas about Netty's native transport, and about the controller's change of Ratis' timeouts.
native_access() {
    feature=$(java_feature)
    [ "${feature:-17}" -lt 24 ] || echo --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow
    [ "${feature:-17}" -lt 26 ] || echo --enable-final-field-mutation=ALL-UNNAMED
}

# Lets the JVM tidy up every ten seconds instead of five times a second. A later Java may refuse these options.
idle_options() {
    case $(java_feature) in
        1[7-9] | 2[0-5])
            echo -XX:+UnlockDiagnosticVMOptions
            unless_given -XX:GuaranteedSafepointInterval=10000 -XX:AsyncDeflationInterval=10000
            ;;
    esac
}

huge_pages=/sys/kernel/mm/transparent_hugepage

# page_options PROGRAM: puts a node's heap and compiled code on huge pages, where Linux offers them in 2 MiB. At a
# moderate rate each wake-up finds the caches cold, and this saves up to a tenth of the CPU time for about 20 MiB.
page_options() {
    [ "$1" = node ] && grep -Eqs '\[(always|madvise)]' "$huge_pages/enabled" && grep -qsx 2097152 "$huge_pages/hpage_pmd_size" || return 0
    given_options | grep -q UseLargePages || unless_given -XX:+UseTransparentHugePages
}

# Prints the JVM's main version, such as 17, or nothing if that is unknown.
java_feature() {
    sed -n 's/^JAVA_VERSION="\([0-9]*\).*/\1/p' "$(java_home)/release" 2>/dev/null
}

# Home directory of the JVM.
java_home() {
    echo "$(dirname "$(readlink -f "$JAVA" 2>/dev/null || echo "$JAVA")")/.."
}

archive= # set by find_class_archive

# Sets archive to the path of the class data archive (CDS) for these jars and this JVM, whether or not it
# exists. It halves the CPU time of a server's start. The JVM only accepts an archive if path, size and
# date of all jars are unchanged, so the file name contains a checksum of them, and a copied installation
# creates its own. The checksum includes the content of our jars, because two builds can have equal sizes
# and dates.
find_class_archive() {
    [ -z "${archive:-}" ] || return 0
    fingerprint=$({
        stat -c '%Y %s %n' "$APOGEE_HOME"/lib/*.jar || stat -f '%m %z %N' "$APOGEE_HOME"/lib/*.jar # GNU, BSD
        cat "$(java_home)/release" "$APOGEE_HOME"/lib/apogeemq-*.jar
    } 2>/dev/null | cksum | cut -d ' ' -f 1)
    archive=$archive_dir/classes-$fingerprint.jsa
}

# Creates the archive once per installation by a short run of the quickstart, in the background and with
# low priority. APOGEE_CLASS_ARCHIVE=off disables it. So does a container without room for a second JVM.
make_class_archive() {
    find_class_archive
    if [ "${APOGEE_CLASS_ARCHIVE:-on}" = off ] || [ -e "$archive" ] || [ "$(available_memory)" -lt 640 ] \
        || ! { make_private "$(dirname "$archive_dir")" && mkdir -p "$archive_dir" 2>/dev/null; } || [ ! -w "$archive_dir" ]; then
        return 0
    fi
    (
        making=$archive.making
        find "$making" -mmin +10 -exec rm -f {} + 2>/dev/null # left by a crash
        set -C # only one of several starting servers creates it
        : >"$making" || exit 0
        set +C
        unset JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS _JAVA_OPTIONS # heap, collector and agents of the server
        nice -n 10 "$JAVA" $(native_access) -Xmx128m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:-UsePerfData -Xlog:disable \
            "-XX:ArchiveClassesAtExit=$archive.part" \
            "-Dapogeemq.home=$APOGEE_HOME" -Dapogeemq.program=class-archive -Dapogeemq.logLevel=ERROR -Dio.netty.jfr.enabled=false \
            -cp "$APOGEE_HOME/lib/*" io.apogeemq.server.QuickstartMain --freePorts --messages 2000 \
            && rm -f "$archive_dir"/classes-*.jsa && mv "$archive.part" "$archive"
        rm -f "$making" "$archive.part"
    ) </dev/null >/dev/null 2>&1 & # must not keep the server's output pipe open
}
