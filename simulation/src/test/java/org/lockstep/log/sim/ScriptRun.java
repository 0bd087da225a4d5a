package org.lockstep.log.sim;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.lockstep.ensemble.core.LogFailedException;
import org.lockstep.ensemble.sim.LevelPlan;
import org.lockstep.files.DataDirectoryException;
import org.lockstep.files.GuardedFiles;
import org.lockstep.fsync.FsyncPolicy;

/**
 * Runs a {@link CrashScript} without randomness, and checks a last recovery. A script that asks for an event "at any
 * point" is repeated with the event at each crash point in turn.
 */
public final class ScriptRun implements Consumer<String> {
    /** Selects the durable policy, one member and the largest files, and lets no "one in n" event happen. */
    private static final class HighestDraws extends Random {
        HighestDraws() {
            super(0);
        }

        @Override
        public int nextInt(int bound) {
            return bound - 1;
        }

        @Override
        public boolean nextBoolean() {
            return true;
        }
    }

    private StorageMachine machine;
    private int point;
    private boolean reachedPoint;

    @Override
    public void accept(String scriptName) {
        CrashScript script = CrashScript.valueOf(scriptName);
        point = 0;
        do {
            point++;
            reachedPoint = false;
            CrashRun.inScratchDirectory(scratch -> {
                machine = new StorageMachine(new HighestDraws(), LevelPlan.NEWEST, scratch);
                script.steps.run(this);
                process(server -> {});
                return machine.recoveries();
            });
        } while (reachedPoint);
    }

    /** Starts a process, and kills it after these steps. */
    void process(Consumer<StorageProcess> steps) throws IOException {
        machine.scheduler.reset(Long.MAX_VALUE, false);
        machine.runProcess(steps.andThen(server -> machine.scheduler.crashAt(0)));
    }

    void losePower(VolatileDisk.Loss loss) throws IOException {
        machine.loseUnsynced(loss, true);
    }

    /** Starts a process, and kills it at any point of its start. */
    void crashDuringTheStart() throws IOException {
        machine.scheduler.reset(Long.MAX_VALUE, false);
        crashAtAnyPoint();
        machine.runProcess(server -> machine.scheduler.crashAt(0));
    }

    /** Starts a process on a disk that has space for only a part of what the start writes. */
    void fillTheDiskDuringTheStart() throws IOException {
        machine.disk.setFreeBytes((point - 1) * (point - 1) * 20L);
        process(server -> {});
        reachedPoint = machine.disk.ranFull();
        machine.disk.setFreeBytes(Long.MAX_VALUE);
    }

    /** Starts a process, and makes any one fsync of its start fail. */
    void failAnyFsyncOfTheStart() throws IOException {
        machine.disk.failFsync(point);
        process(server -> {});
        reachedPoint = machine.disk.hasFailedFsync();
        machine.disk.failFsync(Long.MAX_VALUE);
    }

    void useOldFormat() throws IOException {
        machine.useOldFormat();
    }

    void deleteFiles(String glob) {
        machine.deleteFiles(glob);
    }

    /** Damages one block of each of these files, at other places in each repetition of the script. */
    void damageBlocks(String glob) throws IOException {
        machine.damageBlocks(glob, point);
    }

    void setRebuildsLog(boolean value) {
        machine.setRebuildsLog(value);
    }

    void deleteDirectory() {
        machine.deleteDirectory();
    }

    void replaceWithEmptyFile(String name) throws IOException {
        machine.replaceWithEmptyFile(name);
    }

    /** The next view has this policy. */
    void choosePolicy(FsyncPolicy policy) {
        machine.workload.choosePolicy(policy);
    }

    /** The next view has this feature level. Opening the log marks the directory with that of its view. */
    void chooseLevel(int level) {
        machine.workload.chooseLevel(level);
    }

    /** Lets another thread interrupt these steps once, at any point. */
    void interleave(Runnable steps, Runnable otherThread) {
        atAnyPoint(otherThread);
        steps.run();
        machine.scheduler.interruptAt(Long.MAX_VALUE, () -> {});
    }

    /** Makes any one fsync of these steps fail, which ends them. */
    void failAnyFsync(Runnable steps) {
        machine.disk.failFsync(point);
        mayFail(steps);
        reachedPoint = machine.disk.hasFailedFsync();
        machine.disk.failFsync(Long.MAX_VALUE);
    }

    /** Runs these steps on a disk that has no inodes left from any point on. They must not fail. */
    void withoutInodes(Runnable steps) {
        withoutSpace(machine.disk::failCreations, steps);
    }

    /** The same with a quota that refuses all writes. */
    void overQuota(Runnable steps) {
        withoutSpace(machine.disk::failWrites, steps);
    }

    private void withoutSpace(LongConsumer failFrom, Runnable steps) {
        failFrom.accept(point);
        try {
            steps.run();
        } catch (LogFailedException e) {
            Violation.require(false, "a lack of space stops the server: %s", e);
        }
        reachedPoint = machine.disk.ranFull();
        failFrom.accept(Long.MAX_VALUE);
    }

    /** Makes any one fsync of these steps report a full disk, and requires that they fail. */
    void fillTheDiskInAnyFsync(Runnable steps) {
        machine.disk.blameSpaceForFailedFsyncs();
        failAnyFsync(() -> {
            steps.run();
            Violation.require(!machine.disk.hasFailedFsync(), "the server goes on after a failed fsync");
        });
    }

    /** Runs steps that the server may refuse after {@link #failAnyFsync}. */
    void mayFail(Runnable steps) {
        try {
            steps.run();
        } catch (LogFailedException e) {
            boolean hasCause = reachedPoint || machine.disk.hasFailedFsync();
            Violation.require(hasCause, "a write fails without a cause: %s", e);
        }
    }

    /**
     * Puts a copy in place of the files at any point of these steps, closes the server, and requires that it has left
     * the copy unchanged. The moment between a check and its system call is left out, because nothing can protect it.
     */
    void replaceFilesDuring(StorageProcess server, Runnable steps) {
        Map<Path, Integer> copies = new TreeMap<>();
        try {
            interleave(steps, () -> {
                if (!isInGuardedCall()) {
                    copies.putAll(machine.replaceWithCopies());
                }
            });
        } catch (LogFailedException | DataDirectoryException e) {
            Violation.require(server.isReplaced(), "the server has not noticed the copy: %s", e);
        }
        server.close();
        Map<Path, Integer> found = copies.isEmpty() ? copies : machine.checksums();
        Violation.require(found.equals(copies), "the server has changed the copy from %s to %s", copies, found);
    }

    private static boolean isInGuardedCall() {
        return StackWalker.getInstance()
                .walk(frames -> frames.anyMatch(frame -> frame.getClassName().equals(GuardedFiles.class.getName())));
    }

    private void atAnyPoint(Runnable event) {
        machine.scheduler.interruptAt(point, () -> {
            reachedPoint = true;
            event.run();
        });
    }

    void crashAtAnyPoint() {
        atAnyPoint(() -> machine.scheduler.crashAt(0));
    }
}
