#!/bin/sh
# Restores all replica sets of /backups into the empty volume of the first pod.
# While the nodes' claims may have data, it only verifies the backups, so that nobody deletes the last good copy.
set -eu

volume=/var/lib/apogeemq
# A node's folder. start.sh refuses while it exists.
folder=$volume/restoring
log=/tmp/restore.log

[ ! -e "$volume/data" ] || OLD_CLAIMS=state-$RELEASE-0
[ -z "$OLD_CLAIMS" ] || folder=/tmp/restoring

refuse() {
    echo "The restore is refused: $1"
    if [ -n "$OLD_CLAIMS" ]; then
        echo "Keep the nodes' claims. To start on their data again, install without restore.enabled."
    else
        echo "If you need a larger volume, this deletes the present one: kubectl delete -n $NAMESPACE job/$RELEASE-restore pvc/state-$RELEASE-0"
    fi
    exit 1
}

rm -rf "$folder"
mkdir "$folder"
ln -s /etc/apogeemq/secrets.conf /etc/apogeemq/password.key "$folder/"
printf '%s\n' "$NODE_CONF" >"$folder/node.conf"
nodes=$(sed -n 's/^nodes=//p' "$folder/node.conf")
first=${nodes%%,*}
named=$(sed -n 's/^replicaSetPrefix=//p' "$folder/node.conf")
prefix=${named:-broker}

# The first three pods begin with all sets. Further pods join as new ones, since their zones may have changed.
sets=0
for set in /backups/"$prefix"-?; do
    if [ ! -r "$set" ] || ls "$set"/backup-* >/dev/null 2>&1; then
        sets=$((sets + 1))
    else
        echo "${set##*/} has no finished backup."
    fi
done
# Each pod has brought a set. mqstore misses only those of the first three.
if [ "$sets" -ge 3 ] && [ "$sets" -lt "$REPLICAS" ]; then
    refuse "only $sets of $REPLICAS replica sets have a backup. To restore without the others' messages, add --set replicas=$sets, and raise it afterwards."
fi
if [ "$sets" -gt 3 ]; then
    mqadmin initCluster --nodes "$nodes" --replicaSets "$sets" ${named:+--replicaSetPrefix "$named"} --dir /tmp/cluster >/dev/null
    cp "/tmp/cluster/$first/plan" "$folder/"
fi
# Without the plan of the former cluster.
mkdir /tmp/backups
ln -s /backups/"$prefix"-? /tmp/backups/

APOGEE_NODE_NAME=$first APOGEE_STATE_DIR=$folder \
    mqstore restoreNode "$folder" --from /tmp/backups ${UNTIL:+--until "$UNTIL"} ${DROP_UNCONSUMED:+--dropUnconsumed} ${OLD_CLAIMS:+--dryRun} 2>&1 | tee "$log" | sed -u '/^Start the nodes/d; /foundCluster/d'
grep -qE '^(Start the nodes|The backups can be restored)' "$log" || refuse "mqstore has failed."
# Nobody reads a warning before the pods start. No value mends a damaged log.
if grep '^warning: ' "$log" | grep -qv 'was damaged on the broker'; then
    refuse "mend the values or the Secret as the warnings say, and repeat the procedure."
fi
if [ -n "$OLD_CLAIMS" ]; then
    echo "Nothing was restored, because the nodes' claims may have data. To keep it, install without restore.enabled."
    if grep -q 'was damaged on the broker' "$log"; then
        echo "The claims may have the last whole copies of the damaged messages."
    fi
    echo "To give it up for these backups, run: kubectl delete -n $NAMESPACE job/$RELEASE-restore pvc/$OLD_CLAIMS"
    exit 1
fi

cp "$log" "$volume/"
[ ! -e "$folder/plan" ] || mv "$folder/plan" "$volume/"
mv "$folder/data" "$volume/"
sync -f "$volume"
rm -r "$folder"
sync -f "$volume"
