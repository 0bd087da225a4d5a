package org.lockstep.server.tls;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.lockstep.server.config.StoreConfig;
import org.lockstep.server.config.TlsConfig;

/**
 * What the files with keys looked like when they were read. Looked at anew now and then: that also sees what a watch of the
 * system does not, a mounted directory of links that is exchanged, say.
 */
record FileStamps(List<String> stamps) {
    static FileStamps of(TlsConfig... configs) {
        List<String> stamps = new ArrayList<>();
        Stream.of(configs).flatMap(config -> Stream.of(config.keyStore(), config.trustStore())).filter(Objects::nonNull)
                .flatMap(FileStamps::files).forEach(file -> stamps.add(stamp(file)));
        return new FileStamps(stamps);
    }

    private static Stream<Path> files(StoreConfig store) {
        return Stream.of(store.file(), store.passwordFile()).filter(Objects::nonNull);
    }

    private static String stamp(Path file) {
        try {
            BasicFileAttributes now = Files.readAttributes(file, BasicFileAttributes.class);
            return now.lastModifiedTime() + " " + now.size() + " " + now.fileKey();
        } catch (IOException e) {
            return "none";
        }
    }
}
