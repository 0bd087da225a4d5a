package org.lockstep.log.sim;

import java.io.IOException;
import java.util.Collections;
import java.util.function.Consumer;
import org.lockstep.directory.FileCheck;
import org.lockstep.fsync.FsyncPolicy;
import org.lockstep.log.sim.VolatileDisk.Loss;

/** Situations that the random seeds of the crash test rarely reach. {@link ScriptRun} runs them. */
enum CrashScript {
    BATCH_OUTGROWS_THE_WRITE_AHEAD_FILES(run -> run.process(server -> {
        server.installView();
        write(server, 4, 40_000);
    })),
    FOLD_DURING_A_BATCH(run -> run.process(server -> {
        openSegments(server);
        run.interleave(() -> server.append(Collections.nCopies(2, 150_000)), () -> {
            server.fsync();
            server.fold();
        });
        server.fsync();
    })),
    FOLD_BEFORE_THE_FSYNC(run -> {
        run.process(server -> {
            openSegments(server);
            server.append(Collections.nCopies(1, 10_000));
            server.fold();
        });
        run.losePower(Loss.EVERYTHING);
    }),
    POWER_LOSS_AFTER_A_RECOVERY(run -> {
        run.process(server -> {
            server.installView();
            server.append(Collections.nCopies(3, 100));
        });
        run.process(server -> {});
        run.losePower(Loss.EVERYTHING);
    }),
    POWER_LOSS_DURING_A_START(run -> {
        run.process(StorageProcess::installView);
        run.crashDuringTheStart();
        run.losePower(Loss.ALL_BUT_THE_LAST_NAME);
    }),
    VIEW_AFTER_AN_ORDERLY_STOP(run -> {
        run.process(server -> {
            server.installView();
            server.append(Collections.nCopies(3, 100));
            server.stop();
        });
        run.losePower(Loss.EVERYTHING);
        run.process(StorageProcess::installView);
        run.process(StorageProcess::stop);
    }),
    STAGED_VIEW(run -> run.process(server -> {
        storeFirstState(server);
        server.deleteCheckpointedSlots();
        server.installView();
        write(server, 10, 100);
        run.crashAtAnyPoint();
        server.stageView();
        server.installView();
    })),
    RESTORES(run -> {
        run.process(server -> {
            server.installView();
            write(server, 10, 100);
            server.skipViews();
            server.installView();
        });
        run.process(server -> {
            server.skipViews();
            server.installView();
            write(server, 10, 100);
            server.stageView();
        });
        run.process(StorageProcess::installView);
    }),
    FIRST_STATE(CrashScript::createFirstState),
    CHECKPOINT(run -> interruptCheckpoint(run, Loss.EVERYTHING)),
    CHECKPOINT_WITH_REORDERED_NAMES(run -> interruptCheckpoint(run, Loss.ALL_BUT_THE_LAST_NAME)),
    CHECKPOINT_WITHOUT_INODES(run -> retryCheckpoint(run, run::withoutInodes)),
    CHECKPOINT_OVER_A_QUOTA(run -> retryCheckpoint(run, run::overQuota)),
    POWER_LOSS_WITHOUT_INODES(run -> {
        run.process(server -> {
            storeFirstState(server);
            write(server, 2, 70_000);
            run.withoutInodes(() -> server.state().checkpoint(server.lastDurable()));
        });
        run.losePower(Loss.ALL_BUT_THE_LAST_NAME);
    }),
    MERGES_WITHOUT_INODES(run -> run.process(server -> {
        server.installView();
        checkpoint(server, 12, 300_000);
        checkpoint(server, 9, 10);
        run.withoutInodes(server.state()::mergeSome);
        server.state().mergeAll();
        server.state().requireNoLeak();
    })),
    FSYNC_THAT_REPORTS_A_FULL_DISK(run -> run.process(server -> {
        storeFirstState(server);
        write(server, 2, 70_000);
        run.fillTheDiskInAnyFsync(() -> server.state().checkpoint(server.lastDurable()));
    })),
    SMALL_RUNS_ON_A_LARGE_BASE(run -> run.process(server -> {
        server.installView();
        for (int i = 0; i < 12; i++) {
            checkpoint(server, i < 6 ? 10 : 2, i < 6 ? 5000 : 10);
            server.state().mergeAll();
        }
    })),
    OVERWRITTEN_LARGE_VALUES(run -> run.process(server -> {
        server.installView();
        checkpoint(server, 12, 300_000);
        checkpoint(server, 9, 10);
        server.state().mergeAll();
    })),
    RECEIVED_STATE(run -> run.process(server -> {
        storeFirstState(server);
        write(server, 10, 100);
        server.state().receive(server.lastDurable());
    })),
    DISCARDED_STATE(run -> run.process(server -> {
        storeFirstState(server);
        run.crashAtAnyPoint();
        server.state().discard();
    })),
    CONVERSION(run -> interruptConversion(run, Loss.EVERYTHING)),
    CONVERSION_WITH_REORDERED_NAMES(run -> interruptConversion(run, Loss.ALL_BUT_THE_LAST_NAME)),
    CONVERSION_AFTER_A_KILL(run -> {
        leaveOldState(run);
        run.crashDuringTheStart();
    }),
    CONVERSION_ON_A_FULL_DISK(run -> {
        leaveOldState(run);
        run.fillTheDiskDuringTheStart();
    }),
    CONVERSION_WITH_A_FAILED_FSYNC(run -> {
        leaveOldState(run);
        run.failAnyFsyncOfTheStart();
        run.losePower(Loss.EVERYTHING);
    }),
    CONVERSION_OF_A_BLANK_DIRECTORY(run -> {
        run.useOldFormat();
        run.crashDuringTheStart();
        run.losePower(Loss.ALL_BUT_THE_LAST_NAME);
    }),
    CONVERSION_OF_A_RECEIVED_STATE(run -> {
        run.process(server -> {
            storeFirstState(server);
            write(server, 10, 100);
            server.state().receive(server.lastDurable());
        });
        run.useOldFormat();
        run.crashDuringTheStart();
        run.losePower(Loss.ALL_BUT_THE_LAST_NAME);
    }),
    DAMAGED_STATE(run -> {
        run.process(server -> {
            server.installView();
            checkpoint(server, 10, 2000);
            checkpoint(server, 2, 70_000);
        });
        run.damageBlocks("{state.*.table,state.*.values,state.manifest,FORMAT}");
        run.crashDuringTheStart();
        run.losePower(Loss.EVERYTHING);
        run.process(server -> {});
        run.losePower(Loss.EVERYTHING);
        run.damageBlocks("state.*.{table,values}");
    }),
    DAMAGED_LOG(run -> {
        run.process(server -> {
            storeFirstState(server);
            write(server, 3, 1000);
            server.installView(); // cuts those three off
            write(server, 10, 3000);
            write(server, 2, 10_000);
            server.fold();
            write(server, 2, 10_000);
            write(server, 10, 100);
        });
        run.damageBlocks("log.mdb");
        run.setRebuildsLog(true);
        run.crashDuringTheStart();
        run.losePower(Loss.EVERYTHING);
        run.process(server -> {
            server.installView();
            write(server, 2, 10_000);
            server.fold();
            write(server, 2, 10_000);
        });
        run.setRebuildsLog(false);
        run.losePower(Loss.EVERYTHING);
    }),
    LOG_DELETED_WHILE_STOPPED(run -> {
        run.process(server -> {});
        run.losePower(Loss.EVERYTHING);
        run.deleteFiles("log*");
        run.process(CrashScript::storeFirstState);
        run.deleteFiles("log*");
        run.crashDuringTheStart();
        run.losePower(Loss.EVERYTHING);
        run.deleteFiles("log*");
    }),
    FILES_DELETED_WHILE_RUNNING(CrashScript::deleteFilesInUse),
    LOG_DELETED_AGAIN_AFTER_A_STOP(run -> {
        run.process(server -> {
            storeFirstState(server);
            run.deleteFiles("{log.mdb,tail.keep.*}");
            server.close();
        });
        run.losePower(Loss.EVERYTHING);
        run.deleteFiles("log*");
    }),
    LOG_REPLACED_WITH_AN_EMPTY_FILE(run -> {
        run.process(CrashScript::storeFirstState);
        run.replaceWithEmptyFile("log.mdb");
        run.crashDuringTheStart();
        run.losePower(Loss.EVERYTHING);
    }),
    FILES_DELETED_AROUND_A_CHANGE_OF_POLICY(run -> {
        run.process(server -> {
            run.choosePolicy(FsyncPolicy.NO_SYNC);
            server.installView();
            run.deleteFiles("tail.*");
            run.choosePolicy(FsyncPolicy.DURABLE);
            server.installView();
            write(server, 10, 100);
            run.deleteFiles("tail.*");
            server.close();
        });
        run.losePower(Loss.EVERYTHING);
    }),
    FILES_DELETED_DURING_A_CHECKPOINT(run -> deleteDuringCheckpoint(run, () -> run.deleteFiles("state.*"))),
    DIRECTORY_DELETED_DURING_A_CHECKPOINT(run -> deleteDuringCheckpoint(run, run::deleteDirectory)),
    FILES_DELETED_AFTER_A_FAILED_CHECKPOINT(run -> run.process(server -> {
        storeFirstState(server);
        write(server, 2, 70_000);
        deleteAfterFailure(run, server, () -> server.state().checkpoint(server.lastDurable()));
    })),
    FILES_DELETED_AFTER_A_FAILED_MERGE(run -> run.process(server -> {
        server.installView();
        checkpoint(server, 12, 300_000);
        checkpoint(server, 9, 10);
        deleteAfterFailure(run, server, server.state()::mergeAll);
    })),
    FILES_RESCUED_AFTER_A_FAILED_CHECKPOINT(run -> run.process(server -> {
        storeFirstState(server);
        write(server, 2, 70_000);
        rescueAfterFailure(run, server, () -> server.state().checkpoint(server.lastDurable()));
    })),
    SEGMENTS_DELETED_AS_THEY_ARE_OPENED(run -> {
        run.process(server -> {
            run.interleave(() -> openSegments(server), () -> run.deleteFiles("tail.segment.*"));
            write(server, 2, 10_000);
            server.close();
        });
        run.losePower(Loss.EVERYTHING);
    }),
    FILES_DELETED_DURING_A_REOPENING(CrashScript::deleteDuringReopening),
    FILES_REPLACED_DURING_A_CHECKPOINT(run -> run.process(server -> {
        beginFileCheck(server);
        write(server, 2, 70_000);
        run.replaceFilesDuring(server, () -> server.state().checkpoint(server.lastDurable()));
    })),
    FILES_DELETED_ON_A_LOW_DISK(run -> run.process(server -> {
        FileCheck check = beginFileCheck(server);
        checkpoint(server, 4, 300_000);
        run.deleteFiles("{tail.0,*.values}");
        server.state().leaveSpareBytes(200_000);
        boolean reopens = check.run();
        server.state().requireReserve();
        Violation.require(!reopens, "the server reopens, although its tables are missing");
        server.close();
    }));

    interface Steps {
        void run(ScriptRun run) throws IOException;
    }

    final Steps steps;

    CrashScript(Steps steps) {
        this.steps = steps;
    }

    private static void write(StorageProcess server, int slots, int bytes) {
        server.append(Collections.nCopies(slots, bytes));
        server.fsync();
    }

    private static void checkpoint(StorageProcess server, int slots, int bytes) {
        write(server, slots, bytes);
        server.state().checkpoint(server.lastDurable());
    }

    private static void storeFirstState(StorageProcess server) {
        server.installView();
        checkpoint(server, 10, 100);
    }

    /** The first large slot asks for segments, and the fold thread opens them. */
    private static void openSegments(StorageProcess server) {
        server.installView();
        write(server, 1, 10_000);
        server.fold();
    }

    /** The log no longer has what the state has. */
    private static void leaveOldState(ScriptRun run) throws IOException {
        run.chooseLevel(2);
        run.process(server -> {
            storeFirstState(server);
            checkpoint(server, 1, 70_000);
            server.deleteCheckpointedSlots();
        });
        run.useOldFormat();
    }

    private static void interruptConversion(ScriptRun run, Loss loss) throws IOException {
        leaveOldState(run);
        run.crashDuringTheStart();
        run.losePower(loss);
    }

    private static void retryCheckpoint(ScriptRun run, Consumer<Runnable> withoutSpace) throws IOException {
        run.process(server -> {
            storeFirstState(server);
            write(server, 2, 70_000);
            Runnable attempt = () -> server.state().checkpoint(server.lastDurable());
            withoutSpace.accept(attempt);
            server.state().requireNoLeak();
            write(server, 2, 100);
            attempt.run();
            server.state().requireCheckpoint(server.lastDurable());
            server.deleteCheckpointedSlots();
        });
        run.losePower(Loss.EVERYTHING);
    }

    private static void deleteFilesInUse(ScriptRun run) throws IOException {
        run.process(server -> {
            openSegments(server);
            checkpoint(server, 2, 300_000);
            write(server, 2, 10_000);
            write(server, 10, 100);
            run.deleteFiles("{log,tail,state}.*");
            server.close();
        });
        run.losePower(Loss.EVERYTHING);
    }

    private static FileCheck beginFileCheck(StorageProcess server) {
        storeFirstState(server);
        FileCheck check = server.state().newFileCheck();
        check.begin();
        return check;
    }

    private static void deleteDuringCheckpoint(ScriptRun run, Runnable deletion) throws IOException {
        run.process(server -> {
            FileCheck check = beginFileCheck(server);
            write(server, 2, 70_000);
            run.interleave(() -> server.state().checkpoint(server.lastDurable()), deletion);
            write(server, 2, 100);
            check.run();
            check.run();
            server.close();
        });
        run.losePower(Loss.EVERYTHING);
    }

    private static void deleteAfterFailure(ScriptRun run, StorageProcess server, Runnable steps) {
        run.failAnyFsync(steps);
        run.deleteFiles("*.{table,values}");
        server.close();
    }

    /** A server closes its files only once a check has found none missing, because closing may lack the space. */
    private static void rescueAfterFailure(ScriptRun run, StorageProcess server, Runnable steps) {
        FileCheck check = server.state().newFileCheck();
        check.begin();
        run.failAnyFsync(steps);
        run.deleteFiles("*.{table,values}");
        check.run();
    }

    private static void deleteDuringReopening(ScriptRun run) throws IOException {
        run.process(server -> {
            openSegments(server);
            checkpoint(server, 2, 70_000);
            write(server, 2, 10_000);
            write(server, 2, 100);
            run.deleteFiles("tail.0");
            run.interleave(server::reopen, () -> run.deleteFiles("*"));
            server.close();
        });
        run.losePower(Loss.EVERYTHING);
    }

    private static void createFirstState(ScriptRun run) throws IOException {
        run.process(server -> {
            run.crashAtAnyPoint();
            server.installView();
        });
    }

    private static void interruptCheckpoint(ScriptRun run, Loss loss) throws IOException {
        run.process(server -> {
            server.installView();
            write(server, 10, 100);
            run.crashAtAnyPoint();
            server.state().checkpoint(server.lastDurable());
        });
        run.losePower(loss);
    }
}
