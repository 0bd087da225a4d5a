package org.lockstep.dist;

import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.apache.commons.compress.archivers.ar.ArArchiveInputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;

/** The files and symbolic links of a package, by path. */
record Archive(Map<String, byte[]> files, Map<String, String> links) {
    static Archive ofTarball(Path file) throws IOException {
        try (InputStream in = new BufferedInputStream(Files.newInputStream(file))) {
            return ofTarGz(in);
        }
    }

    static Archive ofDeb(Path file) throws IOException {
        return ofDeb(file, "data.tar.gz");
    }

    static Archive ofDeb(Path file, String member) throws IOException {
        try (ArArchiveInputStream ar = new ArArchiveInputStream(new BufferedInputStream(Files.newInputStream(file)))) {
            for (var entry = ar.getNextEntry(); entry != null; entry = ar.getNextEntry()) {
                if (entry.getName().equals(member)) {
                    return ofTarGz(ar);
                }
            }
        }
        throw new IOException(file + " has no " + member);
    }

    static Archive ofJar(byte[] jar) throws IOException {
        Map<String, byte[]> files = new TreeMap<>();
        try (ZipInputStream zip = new ZipInputStream(new ByteArrayInputStream(jar))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                if (!entry.isDirectory()) {
                    files.put(entry.getName(), zip.readAllBytes());
                }
            }
        }
        return new Archive(files, Map.of());
    }

    private static Archive ofTarGz(InputStream in) throws IOException {
        Archive archive = new Archive(new TreeMap<>(), new TreeMap<>());
        TarArchiveInputStream tar = new TarArchiveInputStream(new GZIPInputStream(in));
        for (TarArchiveEntry entry = tar.getNextEntry(); entry != null; entry = tar.getNextEntry()) {
            String name = entry.getName().replaceFirst("^\\.?/", "");
            if (entry.isSymbolicLink()) {
                archive.links.put(name, entry.getLinkName());
            } else if (!entry.isDirectory()) {
                archive.files.put(name, tar.readAllBytes());
            }
        }
        return archive;
    }

    /** The files below {@code directory}, which ends with a slash, by their paths relative to it. */
    Archive below(String directory) {
        Map<String, byte[]> found = new TreeMap<>();
        files.forEach((name, content) -> {
            if (name.startsWith(directory)) {
                found.put(name.substring(directory.length()), content);
            }
        });
        return new Archive(found, Map.of());
    }

    /** The jars at any depth, by file name. */
    Map<String, byte[]> jars() {
        Map<String, byte[]> jars = new TreeMap<>();
        files.forEach((name, content) -> {
            if (name.endsWith(".jar")) {
                jars.put(name.substring(name.lastIndexOf('/') + 1), content);
            }
        });
        return jars;
    }

    String text(String path) {
        return new String(Objects.requireNonNull(files.get(path), path + " is missing"), StandardCharsets.UTF_8);
    }
}
