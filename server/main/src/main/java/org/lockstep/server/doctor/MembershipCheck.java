package org.lockstep.server.doctor;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.OptionalInt;
import org.jspecify.annotations.NullMarked;
import org.lockstep.directory.DataDirectory;
import org.lockstep.directory.DirectoryOwner;
import org.lockstep.files.DataDirectoryException;
import org.lockstep.files.DirectoryFormat;
import org.lockstep.node.DiskOwnership;
import org.lockstep.server.config.EnsembleConfig;
import org.lockstep.server.config.MembersFile;
import org.lockstep.server.config.MembersFile.Members;
import org.lockstep.server.config.ServerConfig;

/**
 * Whether the data directory, zoo.cfg and the remembered ensemble fit together. Opens neither the log nor the state.
 */
@NullMarked
final class MembershipCheck {
    private static final String SUBJECT = "membership";

    private final Path dataDir;
    private final Path logDir;
    private final EnsembleConfig ensemble;
    private final Report report;

    private MembershipCheck(ServerConfig config, Report report) {
        this.dataDir = config.dataDir();
        this.logDir = config.dataLogDir();
        this.ensemble = config.ensemble();
        this.report = report;
    }

    static void run(ServerConfig config, Report report) {
        MembershipCheck check = new MembershipCheck(config, report);
        try {
            boolean empty = !DataDirectory.exists(config.dataDir());
            if (!empty) {
                check.checkOwner();
            }
            if (config.ensemble().membersFile() != null) {
                check.checkMembersFile(config.ensemble().membersFile(), empty);
            }
            if (empty) {
                check.checkFirstStart();
            }
        } catch (IOException | DataDirectoryException e) {
            report.warn(SUBJECT, "cannot check " + config.dataDir() + ": " + Report.reason(e));
        }
    }

    private void checkOwner() throws IOException {
        DirectoryOwner owner = new DirectoryOwner(dataDir);
        OptionalInt id = owner.serverId();
        if (id.isEmpty()) {
            return;
        }
        if (ensemble.standalone() && !owner.hasJoined()) {
            report.warn(
                    SUBJECT,
                    dataDir + " last ran as server " + id.getAsInt()
                            + " of an ensemble. If that has other voters, restore the server.N lines or run zkServer.sh recover");
        } else if (id.getAsInt() != ensemble.myId()) {
            report.fail(
                    SUBJECT,
                    dataDir + " belongs to server " + id.getAsInt() + ", but this is server " + ensemble.myId()
                            + "; it cannot start with that data. "
                            + DiskOwnership.advice(
                                    dataDir.resolve(DirectoryFormat.NAME), logDir.resolve(DirectoryFormat.NAME)));
        } else {
            report.ok(SUBJECT, dataDir + " belongs to server " + ensemble.myId());
        }
    }

    private void checkMembersFile(MembersFile file, boolean empty) {
        Path directory = Objects.requireNonNull(file.path().getParent());
        if (!ensemble.standalone() && !Files.isWritable(directory)) {
            report.warn(
                    SUBJECT,
                    directory
                            + " is not writable, so the server cannot remember its ensemble there; keep the server.N lines up to date");
        }
        Members members;
        try {
            members = file.read();
        } catch (IOException e) {
            report.warn(SUBJECT, file.path() + " will be ignored: " + Report.reason(e));
            return;
        }
        if (members == null) {
            return;
        }
        if (empty && ensemble.bootstrapWaitMillis() > 0) {
            report.warn(
                    SUBJECT,
                    dataDir + " is empty, so the server will wait for ensemble " + members.ensembleId()
                            + " with the voters " + members.voterIds()
                            + "; to start a new ensemble without them, delete " + file.path());
        } else if (!members.voterIds().equals(ensemble.voterIds())) {
            report.warn(
                    SUBJECT,
                    "the configuration lists the voters " + ensemble.voterIds() + ", but the ensemble last had "
                            + members.voterIds()
                            + "; those still vote, so keep them running. If you are changing the list, lockstep status says"
                            + " what it needs. Otherwise update the server.N lines");
        }
    }

    private void checkFirstStart() {
        if (ensemble.bootstrapExpect() > 1) {
            report.ok(
                    SUBJECT,
                    "a new ensemble starts once bootstrap.expect=" + ensemble.bootstrapExpect()
                            + " voters are connected");
        }
    }
}
