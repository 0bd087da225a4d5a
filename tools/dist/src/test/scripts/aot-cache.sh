#!/usr/bin/env bash
# In a container of the image: the server uses its AOT cache if it can, and otherwise silently falls back to its archive or its jars.
cache=$(echo /lockstep/lib/lockstep-server-*.aot)

# starts_from cache|archive|jar [JVM_FLAG...]: the JVM loads classes from there, prints nothing, and exits.
starts_from() {
    local output origin=jar
    echo "from the $*"
    rm -f /tmp/classes
    output=$(JVMFLAGS="${*:2} -Xlog:class+load:/tmp/classes --dry-run" zkServer.sh start-foreground 2>&1) || { echo "$output"; exit 1; }
    if grep -vE '^(ZooKeeper (remote )?JMX|Using config)' <<<"$output"; then exit 1; fi
    if grep -q 'org.lockstep.server.Main source: shared' /tmp/classes; then origin=cache; fi
    if grep -q 'source: shared.*(top)' /tmp/classes; then origin=archive; fi
    [[ $origin == "$1" ]]
}

starts_from cache
starts_from cache -Xmx64m -XX:+UseG1GC
CLASSPATH=/lockstep/lib/cli/lockstep-cli.jar starts_from cache
# The directory may list its jars in another order than during the build.
starts_from cache -cp "/lockstep/lib/lockstep-server.jar:$(printf '%s\n' /lockstep/lib/*.jar | sort -r | paste -sd :)"

echo the cache has profiles of an ensemble, and no machine code
JVMFLAGS='-XX:+AOTPrintTrainingInfo -Xlog:aot+codecache+init --dry-run' zkServer.sh start-foreground >/tmp/contents
grep -q ' C org/lockstep/ensemble/' /tmp/contents
grep 'AOT Code Cache is empty' /tmp/contents

starts_from archive -XX:+UseSerialGC -Xms2m
starts_from jar -XX:-UseCompressedOops
starts_from jar -Xshare:auto
echo -Xshare:auto >/tmp/flags
starts_from jar @/tmp/flags
# As with -javaagent.
starts_from archive --add-modules=java.instrument
starts_from archive -agentlib:jdwp=transport=dt_socket,server=y,suspend=n,quiet=y,address=127.0.0.1:0
JMXPORT=9999 JMXHOSTNAME=127.0.0.1 starts_from archive

echo a jar that has changed, but kept its size and date
jar=$(echo /lockstep/lib/ensemble-*.jar)
cp -p "$jar" /tmp/original.jar
# Overwrites the time of its first entry.
printf xx | dd of="$jar" bs=1 seek=10 conv=notrunc status=none
touch -r /tmp/original.jar "$jar"
starts_from jar
cp -p /tmp/original.jar "$jar"
starts_from cache

echo a truncated cache
truncate -s 20M "$cache"
starts_from archive
