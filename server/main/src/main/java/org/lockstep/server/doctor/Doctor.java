package org.lockstep.server.doctor;

import java.io.PrintStream;
import org.lockstep.rdma.verbs.RdmaDevices;
import org.lockstep.server.config.ConfigException;
import org.lockstep.server.config.ServerConfig;
import org.lockstep.server.storage.DirectoryHazards;

/** What {@code zkServer.sh doctor} runs, with the JVM flags of the server. Changes nothing; the server may run meanwhile. */
public final class Doctor {
    private Doctor() {}

    public static void main(String[] arguments) {
        System.exit(examine(System.out, arguments) ? 0 : 1);
    }

    /** @return whether a server can run with that command line */
    static boolean examine(PrintStream out, String... arguments) {
        Report report = new Report(out);
        try {
            ServerConfig config = ServerConfig.ofArguments(arguments);
            config.warnings().forEach(line -> report.warn("configuration", line));
            if (config.fsyncPolicy().isLazy()) {
                report.warn("configuration", "fsyncPolicy=" + config.fsyncPolicy().key()
                        + ": a power loss can lose acknowledged writes; to prevent that, set fsyncPolicy=durable and remove any forceSync");
            }
            HostCheck.run(config, report);
            RoleCheck.run(config, report); // before the check that a hung disk would block
            DiskCheck.run(config, report);
            QuarantineCheck.run(config, report);
            DirectoryHazards.of(config).forEach(line -> report.warn("installation", line));
            TakeoverCheck.run(config, report);
            MembershipCheck.run(config, report);
            PortCheck.run(config, report);
            PeerCheck.run(config, report);
            RdmaCheck.run(config, RdmaDevices.ofThisMachine(), report);
            CertificateCheck.run(config, report);
            MachineCheck.run(report);
        } catch (ConfigException e) {
            e.getMessage().lines().forEach(line -> report.fail("configuration", line));
        }
        return report.end();
    }
}
