# shellcheck shell=sh
# Beside tests, the JVM's second compiler and its parallel collector cost Maven more CPU time than they save.
case ${MAVEN_OPTS:-} in
    *-XX:*) ;; # the user has chosen
    *) export MAVEN_OPTS="-XX:TieredStopAtLevel=1 -XX:ReservedCodeCacheSize=160m -XX:+UseSerialGC ${MAVEN_OPTS:-}" ;;
esac
