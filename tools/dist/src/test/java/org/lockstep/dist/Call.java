package org.lockstep.dist;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.Type;

/** A method that a class file refers to, by a call or a method reference. */
record Call(String caller, String owner, String name, String descriptor) {
    // Tags of the constant pool.
    private static final int METHOD = 10;
    private static final int INTERFACE_METHOD = 11;

    static List<Call> allIn(byte[] classFile) {
        ClassReader reader = new ClassReader(classFile);
        char[] buffer = new char[reader.getMaxStringLength()];
        List<Call> calls = new ArrayList<>();
        for (int item = 1; item < reader.getItemCount(); item++) {
            int offset = reader.getItem(item);
            // The second half of a long or a double has no offset.
            int tag = offset == 0 ? 0 : reader.readByte(offset - 1);
            if (tag == METHOD || tag == INTERFACE_METHOD) {
                int nameAndType = reader.getItem(reader.readUnsignedShort(offset + 2));
                calls.add(new Call(
                        reader.getClassName(),
                        reader.readClass(offset, buffer),
                        reader.readUTF8(nameAndType, buffer),
                        reader.readUTF8(nameAndType + 2, buffer)));
            }
        }
        return calls;
    }

    boolean resolvesIn(ClassLoader loader) {
        Class<?> type;
        try {
            type = Class.forName(owner.replace('/', '.'), false, loader);
        } catch (ClassNotFoundException e) {
            return false;
        }
        Stream<String> found = name.equals("<init>")
                ? Stream.of(type.getDeclaredConstructors()).map(Type::getConstructorDescriptor)
                : Stream.of(type.getMethods())
                        .filter(method -> method.getName().equals(name))
                        .map(Type::getMethodDescriptor);
        return found.anyMatch(descriptor::equals);
    }
}
