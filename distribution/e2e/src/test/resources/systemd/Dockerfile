# A machine for SystemdIT: Linux with Java, which boots systemd.
FROM eclipse-temurin:17-jre-noble
RUN [ -x /sbin/init ] || { apt-get update && apt-get install -y --no-install-recommends systemd systemd-sysv dbus; }
RUN ln -s "$JAVA_HOME/bin/java" /usr/local/bin/java \
    && printf '#!/bin/sh\nexec "$@"\n' >/usr/bin/sudo && chmod +x /usr/bin/sudo
WORKDIR /root
STOPSIGNAL SIGRTMIN+3
# With version 1 of cgroups, systemd has a mount of its own.
CMD ["sh", "-ec", "for it in /sys/fs/cgroup /sys/fs/cgroup/systemd; do [ ! -d $it ] || mount -o remount,bind,rw $it; done; exec /sbin/init"]
