# Every script in /usr/share/lockstep/bin sources this file first.
ZOO_LOG_DIR=${ZOO_LOG_DIR:-/var/log/lockstep}
# The server's heap size in MB, and extra JVM flags.
#ZK_SERVER_HEAP=1000
#SERVER_JVMFLAGS=
