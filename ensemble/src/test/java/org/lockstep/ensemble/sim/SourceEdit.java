package org.lockstep.ensemble.sim;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import javax.tools.FileObject;
import javax.tools.ForwardingJavaFileManager;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileManager;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.ToolProvider;

/**
 * A change that plants a fault in a source file. It is compiled in memory, so the product knows nothing of it.
 *
 * @param original text that occurs once in the file
 */
public record SourceEdit(Path file, String original, String replacement) {
    /** Stays open, so that the jars are indexed only once. */
    private static JavaFileManager classPath;

    private static final ThreadLocal<Boolean> IS_DRY_RUN = ThreadLocal.withInitial(() -> false);

    /** Ends a test in a {@link #dryRun}, once its edits have matched. */
    public static final class EditsMatch extends RuntimeException {}

    /** Runs {@code tests} on this thread. {@link #compile} only matches the edits, and throws {@link EditsMatch}. */
    public static void dryRun(Runnable tests) {
        IS_DRY_RUN.set(true);
        try {
            tests.run();
        } finally {
            IS_DRY_RUN.remove();
        }
    }

    /** The sources of a package such as {@code replica}, as seen from a module at the top of the repository. */
    public static Path sourcesOf(String topPackage) {
        String module = switch (topPackage) {
            case "state" -> "state/machine";
            case "store" -> "state/store";
            case "directory" -> "server/data-directory";
            case "files" -> "state/data-files";
            case "frontend", "replica", "node" -> "server/" + topPackage;
            case "server" -> "server/main";
            case "zkfiles" -> "server/import-export/zookeeper-files";
            default -> topPackage;
        };
        return Path.of("..", module, "src/main/java/org/lockstep", topPackage);
    }

    /** Compiles the edited files, and returns their classes by name. */
    public static synchronized Map<String, byte[]> compile(List<SourceEdit> edits) throws IOException {
        Map<Path, String> sources = new HashMap<>();
        for (SourceEdit edit : edits) {
            sources.put(edit.file, edit.applyTo(sources.getOrDefault(edit.file, Files.readString(edit.file))));
        }
        if (IS_DRY_RUN.get()) {
            throw new EditsMatch();
        }
        Map<String, byte[]> classes = new HashMap<>();
        if (sources.isEmpty()) {
            return classes;
        }
        List<JavaFileObject> units = sources.entrySet().stream()
                .map(source -> unit(source.getKey(), source.getValue()))
                .toList();
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        if (classPath == null) {
            classPath = compiler.getStandardFileManager(null, null, null);
        }
        List<String> options = List.of(
                "-proc:none", "-nowarn", "-XDstringConcat=inline", "-cp", System.getProperty("java.class.path"));
        if (!compiler.getTask(null, writingTo(classes, classPath), null, options, null, units)
                .call()) {
            throw new IllegalStateException(sources.keySet() + " do not compile with the fault planted");
        }
        return classes;
    }

    /** @throws IllegalStateException if the file does not contain the original text exactly once */
    private String applyTo(String source) {
        int at = source.indexOf(original);
        if (at < 0 || source.indexOf(original, at + 1) >= 0) {
            throw new IllegalStateException(file + " must contain this text exactly once: " + original);
        }
        return source.replace(original, replacement);
    }

    private static JavaFileObject unit(Path file, String source) {
        return new SimpleJavaFileObject(file.toUri(), JavaFileObject.Kind.SOURCE) {
            @Override
            public CharSequence getCharContent(boolean ignoreEncodingErrors) {
                return source;
            }
        };
    }

    private static JavaFileManager writingTo(Map<String, byte[]> classes, JavaFileManager standard) {
        return new ForwardingJavaFileManager<>(standard) {
            @Override
            public JavaFileObject getJavaFileForOutput(
                    Location location, String name, JavaFileObject.Kind kind, FileObject sibling) {
                return new SimpleJavaFileObject(URI.create("memory:///" + name.replace('.', '/') + ".class"), kind) {
                    @Override
                    public ByteArrayOutputStream openOutputStream() {
                        return new ByteArrayOutputStream() {
                            @Override
                            public void close() {
                                classes.put(name, toByteArray());
                            }
                        };
                    }
                };
            }
        };
    }
}
