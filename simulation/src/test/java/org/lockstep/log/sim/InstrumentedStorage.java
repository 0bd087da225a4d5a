package org.lockstep.log.sim;

import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.lockstep.ensemble.sim.SourceEdit;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;

/**
 * Loads the storage modules and the crash test again, and redirects every call that changes a file to {@link
 * FileCalls}. The product therefore needs no hooks, and a file operation that is added later is a crash point too.
 */
final class InstrumentedStorage extends ClassLoader {
    private static final List<String> MODULES = List.of(
            "org.lockstep.directory.",
            "org.lockstep.log.",
            "org.lockstep.store.",
            "org.lockstep.files.",
            "org.lockstep.zkfiles.");
    private static final String TEST = "org.lockstep.log.sim.";
    private static final String CALLS = "org/lockstep/log/sim/FileCalls";
    private static final String CHANNEL = "java/nio/channels/FileChannel";
    private static final String FILES = "java/nio/file/Files";
    /** The log and the state share one, whose synchronized methods contain crash points. */
    private static final String HELD_FILES = "org/lockstep/files/HeldFiles";

    /** Calls that {@link FileCalls} has a method for, with the same name and parameters. */
    private static final Set<String> REDIRECTED = Set.of(
            CHANNEL + ".open",
            CHANNEL + ".write",
            CHANNEL + ".force",
            CHANNEL + ".truncate",
            FILES + ".move",
            FILES + ".createLink",
            FILES + ".deleteIfExists",
            "java/io/File.getUsableSpace",
            "org/lockstep/files/DataFiles.ioBudget",
            "org/lmdbjava/Txn.commit");

    /** Calls that are crash points, but whose effect a power loss never undoes here. */
    private static final Set<String> OBSERVED =
            Set.of(FILES + ".write", FILES + ".writeString", FILES + ".createFile", FILES + ".delete", FILES + ".copy");

    private final Map<String, byte[]> edited;

    InstrumentedStorage(List<SourceEdit> plantedFault) throws IOException {
        super(InstrumentedStorage.class.getClassLoader());
        // A dry run ends in compile(), which must not happen while a test class creates its unmodified copy.
        edited = plantedFault.isEmpty() ? Map.of() : SourceEdit.compile(plantedFault);
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        if (MODULES.stream().noneMatch(name::startsWith)) {
            return super.loadClass(name, resolve);
        }
        synchronized (getClassLoadingLock(name)) {
            Class<?> known = findLoadedClass(name);
            if (known != null) {
                return known;
            }
            byte[] code = name.startsWith(TEST) ? read(name) : instrument(read(name));
            return defineClass(name, code, 0, code.length);
        }
    }

    private byte[] read(String name) throws ClassNotFoundException {
        if (edited.containsKey(name)) {
            return edited.get(name);
        }
        try (InputStream in = getParent().getResourceAsStream(name.replace('.', '/') + ".class")) {
            if (in == null) {
                throw new ClassNotFoundException(name);
            }
            return in.readAllBytes();
        } catch (IOException e) {
            throw new ClassNotFoundException(name, e);
        }
    }

    private static byte[] instrument(byte[] code) {
        ClassWriter writer = new ClassWriter(0);
        ClassVisitor redirecting = new ClassVisitor(Opcodes.ASM9, writer) {
            @Override
            public MethodVisitor visitMethod(int access, String name, String type, String generic, String[] thrown) {
                return new Redirection(super.visitMethod(access, name, type, generic, thrown));
            }
        };
        new ClassReader(code).accept(redirecting, 0);
        return writer.toByteArray();
    }

    private static final class Redirection extends MethodVisitor {
        Redirection(MethodVisitor next) {
            super(Opcodes.ASM9, next);
        }

        @Override
        public void visitMethodInsn(int opcode, String owner, String name, String type, boolean isInterface) {
            if (REDIRECTED.contains(owner + "." + name)) {
                String staticType = opcode == Opcodes.INVOKESTATIC ? type : "(L" + owner + ";" + type.substring(1);
                super.visitMethodInsn(Opcodes.INVOKESTATIC, CALLS, name, staticType, false);
                return;
            }
            if (OBSERVED.contains(owner + "." + name)) {
                super.visitMethodInsn(Opcodes.INVOKESTATIC, CALLS, "crashPoint", "()V", false);
            }
            if (opcode == Opcodes.INVOKEVIRTUAL && owner.equals(HELD_FILES)) {
                super.visitMethodInsn(Opcodes.INVOKESTATIC, CALLS, "awaitHeldFiles", "()V", false);
            }
            super.visitMethodInsn(opcode, owner, name, type, isInterface);
        }
    }
}
