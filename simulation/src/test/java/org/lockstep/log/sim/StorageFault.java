package org.lockstep.log.sim;

import java.util.EnumSet;
import java.util.Random;
import java.util.Set;

/** The faults of the crash test. Each seed enables a subset, because one fault can hide what another would expose. */
enum StorageFault {
    /** A crash that keeps the page cache. */
    KILL,
    POWER_LOSS,
    /** Some power losses hit only the volume, so the boot id does not reveal them. */
    DETACHED_VOLUME,
    FAILED_FSYNC,
    CRASH_DURING_RECOVERY,
    /** A crash just after a rare operation, such as a rename. */
    AIMED_CRASH,
    LOW_DISK;

    /** Always includes a way to end a process. */
    static Set<StorageFault> draw(Random random) {
        Set<StorageFault> faults = EnumSet.allOf(StorageFault.class);
        faults.removeIf(fault -> random.nextInt(4) == 0);
        if (!faults.contains(KILL)) {
            faults.add(POWER_LOSS);
        }
        return faults;
    }
}
