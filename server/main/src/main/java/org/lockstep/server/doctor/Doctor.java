package org.lockstep.server.doctor;

import java.io.PrintStream;
import org.lockstep.rdma.verbs.RdmaDevices;
import org.lockstep.server.UpgradeCheck;
import org.lockstep.server.config.ConfigException;
import org.lockstep.server.config.ServerConfig;
import org.lockstep.server.storage.DirectoryHazards;

/** What {@code zkServer.sh doctor} runs, with the JVM flags of the server. Changes nothing; the server may run meanwhile. */
public final class Doctor {
    private Doctor() {}

    public static void main(String[] arguments) {
        System.setProperty("lockstep.log.level", "OFF"); // the server's classes would log between the report's lines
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
            report.attempt("libraries", () -> HostCheck.run(config, report));
            report.attempt("role", () -> RoleCheck.run(config, report)); // before the check that a hung disk would block
            report.attempt("disk", () -> DiskCheck.run(config, report));
            report.attempt("data", () -> QuarantineCheck.run(config, report));
            report.attempt("installation", () -> DirectoryHazards.of(config).forEach(line -> report.warn("installation", line)));
            report.attempt("version-2", () -> TakeoverCheck.run(config, report));
            report.attempt("membership", () -> MembershipCheck.run(config, report));
            report.attempt("ports", () -> PortCheck.run(config, report));
            report.attempt("other servers", () -> PeerCheck.run(config, report));
            report.attempt("upgrade", () -> UpgradeCheck.refusal(config).ifPresent(why -> report.fail("upgrade", why)));
            report.attempt("RDMA device", () -> RdmaCheck.run(config, RdmaDevices.ofThisMachine(), report));
            report.attempt("TLS", () -> CertificateCheck.run(config, report));
            report.attempt("limits", () -> MachineCheck.run(report));
        } catch (ConfigException e) {
            e.getMessage().lines().forEach(line -> report.fail("configuration", line));
        }
        return report.end();
    }
}
