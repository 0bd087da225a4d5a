package org.lockstep.log.sim;

import java.nio.file.Path;
import java.util.List;
import org.lockstep.ensemble.sim.SourceEdit;

/** Bugs in the storage code that the crash test must find, each with the symptom that must expose it. */
enum PlantedStorageFault {
    /** Release 75ac7951 had this one: the later records of a batch overwrite its first. */
    TAIL_IGNORES_THE_CURRENT_BATCH(
            CrashScript.BATCH_OUTGROWS_THE_WRITE_AHEAD_FILES,
            "acknowledged slot .* is lost",
            ignoringTheCurrentBatch(false)),
    /** And this one: a segment that the current batch has filled is left out of recovery. */
    SEGMENT_IGNORES_THE_CURRENT_BATCH(
            CrashScript.FOLD_DURING_A_BATCH,
            "acknowledged slot .* is lost|damaged the log",
            ignoringTheCurrentBatch(true)),
    REFERENCE_FOLDED_BEFORE_ITS_FSYNC(
            CrashScript.FOLD_BEFORE_THE_FSYNC,
            "damaged the log",
            edit("log/order/UnfoldedSlots", "takeWhile(openSegments::mayFold).", "")),
    SEGMENT_CREATED_WITHOUT_A_DIRECTORY_FSYNC(
            CrashScript.FOLD_BEFORE_THE_FSYNC,
            "damaged the log",
            edit("log/order/OpenSegments", "DurableFiles.syncDirectory(directory.logPath());", "")),
    RUN_MARKED_BEFORE_ITS_ID_IS_DURABLE(
            CrashScript.POWER_LOSS_DURING_A_START,
            "replaced only in part",
            edit("directory/RunMark", "file.force(true);", "file.size();")),
    RECOVERED_SLOTS_NOT_FSYNCED(
            CrashScript.POWER_LOSS_AFTER_A_RECOVERY,
            "acknowledged slot .* is lost",
            edit("log/order/Tail", "file.writeAgain();", "file.endBytes();"),
            edit("log/order/Tail", "file.flush();", "")),
    /** The rule stops the server before anything is lost. */
    TAIL_REUSED_WITHOUT_ASKING(
            CrashScript.BATCH_OUTGROWS_THE_WRITE_AHEAD_FILES,
            "refusing to give up",
            edit("log/order/Tail", "endBytes() > 0 && isOtherFree()", "endBytes() > 0")),
    SEGMENT_SEALED_WITHOUT_ASKING(
            CrashScript.FOLD_DURING_A_BATCH,
            "refusing to give up",
            edit("log/order/OpenSegments", "!disk.reuseRule().hasPendingSlots(segment.file)", "true")),
    SEGMENT_FREED_WITHOUT_ASKING(
            "refusing to give up", edit("log/order/OpenSegments", "disk.reuseRule().isReferenced(end)", "false")),
    VIEW_STAGED_BEFORE_ITS_SLOTS(
            CrashScript.STAGED_VIEW,
            "lacks a part of its base",
            edit(
                    "log/order/LogCopy",
                    "disk.append(disk.copy(), missing(range.slots(), end), whole ?",
                    "if (whole) { disk.change(\"\", disk.member().changes().stage(value), txn -> {}); }"
                            + " disk.append(disk.copy(), missing(range.slots(), end), whole ?")),
    /** Releases up to 0.5.0 had this one. */
    COPY_KEEPS_A_LOST_SLOT(
            CrashScript.STAGED_VIEW,
            "was cut off or dropped, and is back",
            edit("log/order/LogCopy", "!range.cutsOff(end)", "true")),
    RESTORE_OVERLOOKS_THE_WRITE_AHEAD_FILES(
            CrashScript.RESTORES,
            "acknowledged slot .* is lost",
            edit("log/order/LmdbLog", "startOf(view.baseViewId())", "startOf(view.viewId() - 1)")),
    SKIPPED_VIEW_STAYS_IN_THE_LOG(
            CrashScript.RESTORES,
            "does not continue view",
            edit("log/order/MemberRecords", "bytes.put(viewName(skipped.viewId()), null)", "{}")),
    PROPOSALS_WITH_DIFFERENT_BASES_SHARE_SLOTS(
            CrashScript.RESTORES,
            "an unknown view is staged",
            edit("log/order/LogCopy", " || stagedBase() != value.baseViewId()", "")),
    LOG_MARKED_WITHOUT_AN_FSYNC(
            CrashScript.VIEW_AFTER_AN_ORDERLY_STOP,
            "acknowledged slot .* is lost",
            edit("log/order/LmdbLog", "flushAll();\n                ViewRecord", "ViewRecord")),
    LOG_MARKED_BY_A_LATER_PROCESS(
            CrashScript.VIEW_AFTER_AN_ORDERLY_STOP,
            "its writer has not closed it",
            edit("log/order/LmdbLog", "writer.equals(installedAs)", "true")),
    /** Older releases do not delete the mark either. */
    MARK_OF_AN_EARLIER_VIEW_COUNTS(
            CrashScript.VIEW_AFTER_AN_ORDERLY_STOP,
            "its writer has not closed it",
            edit(
                    "log/order/MemberRecords",
                    " && mark.position().viewId() == viewId ? Trim.of(mark.lastIndexes())",
                    " ? Trim.nothing(installed.members().size())")),
    TABLE_NOT_FSYNCED(
            CrashScript.CHECKPOINT, "table is damaged", edit("store/table/FileOutput", "channel.force(true);", "")),
    MANIFEST_RENAMED_BEFORE_NEW_NAMES_ARE_DURABLE(
            CrashScript.CHECKPOINT_WITH_REORDERED_NAMES,
            "is damaged: it is missing",
            edit("store/lsm/Manifest", "DurableFiles.syncDirectory(names.directory());", "")),
    MANIFEST_RENAMED_WITHOUT_A_DIRECTORY_FSYNC(
            CrashScript.CHECKPOINT,
            "the state is at|it is missing",
            edit(
                    "files/DurableFiles",
                    "syncDirectory(file.getParent());",
                    "if (!file.endsWith(\"state.manifest\")) { syncDirectory(file.getParent()); }")),
    FILES_DELETED_BEFORE_THE_MANIFEST_IS_WRITTEN(
            "is damaged: it is missing",
            edit("store/lsm/Versions", "Manifest.write(", "replace(next); deleteUnused(); Manifest.write(")),
    /** Releases up to 0.9.0 had this one. */
    LACK_OF_INODES_IS_FATAL(
            CrashScript.CHECKPOINT_WITHOUT_INODES,
            "a lack of space stops the server",
            edit("files/GuardedFiles", "NoSpaceException.classify(file, e, false)", "e")),
    CHECKPOINT_WITHOUT_A_MANIFEST_COUNTS(
            CrashScript.POWER_LOSS_WITHOUT_INODES,
            "the state is at",
            edit(
                    "store/lsm/Versions",
                    "throw LmdbEnv.failed(names.directory(), \"write the manifest in\", e);",
                    "replace(next);")),
    FAILED_CHECKPOINT_KEEPS_ITS_FILES(
            CrashScript.CHECKPOINT_OVER_A_QUOTA,
            "a file has leaked",
            edit("store/lsm/Merger", "versions.deleteUncommitted();", "")),
    FAILED_FSYNC_IS_TRIED_AGAIN(
            CrashScript.FSYNC_THAT_REPORTS_A_FULL_DISK,
            "goes on after a failed fsync",
            edit(
                    "files/DurableFiles",
                    "syncDirectory(file.getParent());",
                    "try { syncDirectory(file.getParent()); }"
                            + " catch (IOException e) { throw NoSpaceException.classify(file, e, true); }")),
    RUN_DROPPED_BEFORE_EVERY_RANGE_HAS_MERGED_IT("znode .* is wrong", edit("store/lsm/Version", ".min()", ".max()")),
    COMBINED_RUN_LOSES_DELETIONS(
            CrashScript.SMALL_RUNS_ON_A_LARGE_BASE,
            "znode .* is wrong",
            edit("store/lsm/RunMerge", "out.add(entry);", "if (!entry.isDeleted()) { out.add(entry); }")),
    FETCH_KEEPS_ITS_FILES(
            CrashScript.SMALL_RUNS_ON_A_LARGE_BASE,
            "a fetch has left a trace",
            edit("store/lsm/TableFetches", "pin.endRead();", "")),
    MOVING_VALUES_LOSES_THE_POSITION(
            CrashScript.OVERWRITTEN_LARGE_VALUES,
            "the state is at",
            edit("store/lsm/ValueCleaner", "version.mark()", "null")),
    RECEIVED_TABLES_DELETED_AS_LEFTOVERS(
            CrashScript.RECEIVED_STATE,
            "a received state is lost",
            edit("store/lsm/TableFiles", "files.removeAll(listedIn(importManifest(directory)));", "")),
    STATE_DISCARDED_BEFORE_A_BLANK_ONE_EXISTS(
            CrashScript.DISCARDED_STATE,
            "state.manifest is damaged.*missing",
            edit(
                    "store/StateFiles",
                    "directory.requireStateClosed();",
                    "Files.deleteIfExists(directory.manifestFile()); TableFiles.writeBlankManifest(directory);")),
    OLD_STATE_DELETED_BEFORE_THE_MANIFEST_IS_DURABLE(
            CrashScript.CONVERSION_WITH_REORDERED_NAMES,
            "state.manifest is damaged.*missing",
            edit(
                    "store/upgrade/Conversion",
                    "tables.publish();",
                    "try { OldFiles.delete(target.manifestFile()); } catch (IOException e) {} tables.publish();")),
    OLD_STATE_DELETED_ON_A_FULL_DISK(
            CrashScript.CONVERSION_ON_A_FULL_DISK,
            "state.manifest is damaged.*missing",
            edit(
                    "store/upgrade/Conversion",
                    "String need =",
                    "try { OldFiles.delete(target.manifestFile()); } catch (IOException x) {} String need =")),
    DIRECTORY_MARKED_AFTER_THE_MANIFEST(
            CrashScript.CONVERSION_AFTER_A_KILL,
            "an older release would overlook the tables",
            edit("store/upgrade/Conversion", "target.markFeatureLevel(", "tables.publish(); target.markFeatureLevel(")),
    OLD_RECEIVED_STATE_NOT_CONVERTED(
            CrashScript.CONVERSION_OF_A_RECEIVED_STATE,
            "a received state is lost",
            edit("store/upgrade/Conversion", "receive(old, directory, limits);", "")),
    PAGE_REBUILT_FROM_THE_WRONG_PARITY(
            CrashScript.DAMAGED_STATE,
            "is damaged: .*checksum",
            edit("store/table/Parity", " + page % STRIPE_PAGES * PAGE_BYTES", "")),
    MANIFEST_COPIES_SHARE_A_PAGE(
            CrashScript.DAMAGED_STATE,
            "(state.manifest|FORMAT) is damaged",
            edit("store/lsm/Manifest", "GAP_BYTES = 4096", "GAP_BYTES = 0")),
    REBUILT_LOG_LACKS_THE_SEGMENTS(
            CrashScript.DAMAGED_LOG,
            "cannot be rebuilt|acknowledged slot .* is lost",
            edit("log/order/LogRemains", "{0,1,segment.*}", "{0,1}")),
    REBUILT_LOG_IGNORES_THE_TRIM(
            CrashScript.DAMAGED_LOG,
            "was cut off or dropped, and is back",
            edit("log/order/LogRebuild", " && next.trim().covers(at.index(), at.rank())", "")),
    LOG_LINKED_WITHOUT_A_DIRECTORY_FSYNC(
            CrashScript.LOG_DELETED_WHILE_STOPPED,
            "log.mdb is damaged.*missing",
            edit(
                    "files/LogLink",
                    "DurableFiles.syncDirectory(logFile.resolveSibling(\"\"));\n        return link;",
                    "return link;"),
            edit("directory/RunMark", "DurableFiles.syncDirectory(directory);", "")), // it would hide the bug
    RESTORED_FILE_NOT_FSYNCED(
            CrashScript.FILES_DELETED_WHILE_RUNNING, "is damaged", edit("files/FileRestorer", "out.force(true);", "")),
    OUTDATED_MANIFEST_RESTORED(
            CrashScript.FILES_DELETED_WHILE_RUNNING,
            "the state is at",
            edit("store/lsm/Versions", "stored = next;", "")),
    RESTORED_LOG_NOT_LINKED(
            CrashScript.LOG_DELETED_AGAIN_AFTER_A_STOP,
            "log.mdb is damaged.*missing",
            edit("files/HeldFiles", "file.equals(logFile) && Files.exists(file)", "false")),
    EMPTY_LOG_NOT_REPLACED(
            CrashScript.LOG_REPLACED_WITH_AN_EMPTY_FILE,
            "log.mdb is damaged",
            edit("files/DirectoryLock", "LogLink.replaceIfEmpty(log);", "")),
    OUTDATED_WRITE_AHEAD_FILE_RESTORED(
            CrashScript.FILES_DELETED_AROUND_A_CHANGE_OF_POLICY,
            "acknowledged slot .* is lost",
            edit(
                    "log/order/Tail",
                    "directory.heldFiles().hold(path);",
                    "if (directory.heldFiles().channelOf(path) == null) { directory.heldFiles().hold(path); }")),
    OUTDATED_BOOT_ID_RESTORED(
            CrashScript.FILES_DELETED_AROUND_A_CHANGE_OF_POLICY,
            "acknowledged slot .* is lost",
            edit("log/order/UnfoldedSlots", "tail.endWritten(); //", "//")),
    DELETED_SEGMENT_PUT_TO_USE(
            CrashScript.SEGMENTS_DELETED_AS_THEY_ARE_OPENED,
            "a crash has damaged the log",
            edit("files/HeldFiles", "e instanceof NoSuchFileException", "false")),
    NEW_TABLE_OPENED_BY_NAME(
            CrashScript.FILES_DELETED_DURING_A_CHECKPOINT,
            "table is damaged: it is missing",
            edit("store/table/TableWriter", "new Table(path, id, mapping)", "new Table(path, id)")),
    DELETED_MANIFEST_DRAFT_NOT_WRITTEN_AGAIN(
            CrashScript.FILES_DELETED_DURING_A_CHECKPOINT,
            "state.manifest.new was deleted",
            edit("files/FileCreation", "MAX_ATTEMPTS = 1000", "MAX_ATTEMPTS = 1")),
    TABLES_OF_A_FAILED_CHECKPOINT_NOT_RESTORED(
            CrashScript.FILES_RESCUED_AFTER_A_FAILED_CHECKPOINT,
            "is damaged: it is missing",
            edit("store/lsm/Versions", "failed = next;", "")),
    VALUES_OF_A_FAILED_CHECKPOINT_UNMAPPED(
            CrashScript.FILES_DELETED_AFTER_A_FAILED_CHECKPOINT,
            "the state is closed",
            edit("store/lsm/Versions", " || failed.values().containsKey(file.number())", "")),
    CHECKPOINT_DOES_NOT_RECREATE_THE_DIRECTORY(
            CrashScript.DIRECTORY_DELETED_DURING_A_CHECKPOINT,
            "lockstep-3 was deleted",
            edit("files/FileCreation", ".recreateDirectories()", "")),
    CHECKPOINT_WRITTEN_INTO_A_COPY(
            CrashScript.FILES_REPLACED_DURING_A_CHECKPOINT,
            "has changed the copy",
            edit("files/OwnFiles", "findForeign(isForeign(file));", "")),
    TABLES_RELEASED_DURING_A_REOPENING(
            CrashScript.FILES_DELETED_DURING_A_REOPENING,
            "is damaged: it is missing",
            edit("files/OwnFiles", "phase == Phase.RUNNING && isTable(name)", "isTable(name)")),
    COPIES_USE_THE_RESERVE(
            CrashScript.FILES_DELETED_ON_A_LOW_DISK,
            "the reserve is in use",
            edit("files/FileRestorer", "space.claimedBytes() + space.comfortableBytes()", "0")),
    SERVER_REOPENS_WITHOUT_ITS_TABLES(
            CrashScript.FILES_DELETED_ON_A_LOW_DISK,
            "although its tables are missing",
            edit("files/FileRestorer", "!failed.isEmpty()", "false"));

    /** Null for a bug that the random seeds must find. */
    final CrashScript script;

    final String symptom;
    final List<SourceEdit> edits;

    PlantedStorageFault(String symptom, SourceEdit... edits) {
        this(null, symptom, edits);
    }

    PlantedStorageFault(CrashScript script, String symptom, SourceEdit... edits) {
        this.script = script;
        this.symptom = symptom;
        this.edits = List.of(edits);
    }

    /** The rule looks at the slots on the heap, which get there only when their whole batch is written. */
    private static SourceEdit[] ignoringTheCurrentBatch(boolean inSegments) {
        String method = "boolean hasPendingSlots(TailFile file) {";
        return new SourceEdit[] {
            edit(
                    "log/order/ReuseRule",
                    method,
                    "java.util.NavigableMap<Position, ?> onHeap;\n" + method
                            + "if (file.file().getFileName().toString().contains(\"segment\") == " + inSegments + ")"
                            + " return onHeap.floorKey(file.highest()) != null && file.holdsAny(isPending);"),
            edit("log/order/UnfoldedSlots", "this.disk = disk;", "this.disk = disk; disk.reuseRule().onHeap = slots;")
        };
    }

    static SourceEdit edit(String className, String original, String replacement) {
        Path sources = SourceEdit.sourcesOf(className.substring(0, className.indexOf('/')));
        return new SourceEdit(sources.resolveSibling(className + ".java"), original, replacement);
    }
}
