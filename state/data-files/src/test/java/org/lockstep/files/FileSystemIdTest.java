package org.lockstep.files;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@NullMarked
class FileSystemIdTest {
    @ParameterizedTest
    @CsvSource({
        "1, ext4, /dev/sda1, /dev/sda1, true",
        "2, ext4, /dev/sda1, /dev/sda2, false",
        "2, btrfs, /dev/sda1, /dev/sda1, true",
        "2, btrfs, /dev/sda1, /dev/sda2, false",
        "2, zfs, tank/data, tank/zookeeper/log, true",
        "2, zfs, tank, tank/log, true",
        "2, zfs, tank/data, tank2/data, false",
        "2, tmpfs, tmpfs, tmpfs, false",
        "1, '', '', '', true",
        "2, '', '', '', false"
    })
    void s24SubvolumesAndDatasetsShareTheSpaceOfTheirPool(
            long logDevice, String type, String stateSource, String logSource, boolean expected) {
        FileSystemId state = new FileSystemId(1, type, stateSource);
        assertEquals(expected, state.sharesSpaceWith(new FileSystemId(logDevice, type, logSource)));
    }
}
