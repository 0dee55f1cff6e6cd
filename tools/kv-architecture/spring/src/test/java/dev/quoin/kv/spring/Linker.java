package dev.quoin.kv.spring;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.springframework.asm.ClassReader;
import org.springframework.asm.ClassVisitor;
import org.springframework.asm.FieldVisitor;
import org.springframework.asm.MethodVisitor;
import org.springframework.asm.Opcodes;
import org.springframework.asm.SpringAsmInfo;

/**
 * Resolves the constant pool of a class file against the class path, without loading any class. The
 * JVM resolves a reference only when it first runs, so a test of one path proves little.
 */
final class Linker {
  // Constant pool tags, from section 4.4 of the JVM specification.
  private static final int CLASS = 7;
  private static final int FIELD = 9;
  private static final int METHOD = 10;
  private static final int INTERFACE_METHOD = 11;

  private final Map<String, Optional<Type>> types = new HashMap<>();

  /** A class file's declarations. {@code members} maps names with descriptors to access flags. */
  private record Type(
      String name, int access, List<String> parents, Map<String, Integer> members) {}

  /** Returns the references that do not resolve and the abstract methods left unimplemented. */
  Set<String> problems(byte[] classFile) {
    ClassReader reader = new ClassReader(classFile);
    Type self = parse(reader);
    char[] buffer = new char[reader.getMaxStringLength()];
    Set<String> problems = new TreeSet<>();
    for (int item = 1; item < reader.getItemCount(); item++) {
      int offset = reader.getItem(item);
      // The slot after a long or a double is unused.
      int tag = offset == 0 ? 0 : reader.readByte(offset - 1);
      if (tag == CLASS) {
        String name = reader.readUTF8(offset, buffer).replaceFirst("^\\[+L(.*);", "$1");
        if (!name.startsWith("[") && !name.equals(self.name()) && find(name).isEmpty()) {
          problems.add("missing class " + name);
        }
      } else if (tag == FIELD || tag == METHOD || tag == INTERFACE_METHOD) {
        int signature = reader.getItem(reader.readUnsignedShort(offset + 2));
        String member =
            reader.readUTF8(signature, buffer) + " " + reader.readUTF8(signature + 2, buffer);
        find(reader.readClass(offset, buffer))
            // javac has checked references to the JDK, some of which are signature polymorphic.
            .filter(owner -> !owner.name().startsWith("java/"))
            .filter(owner -> !resolves(owner, tag, member))
            .ifPresent(owner -> problems.add("missing member " + owner.name() + "." + member));
      }
    }
    if (!Modifier.isAbstract(self.access())) {
      unimplemented(self).forEach(method -> problems.add("unimplemented " + method));
    }
    checkInheritance(self, problems);
    checkStatic(reader, problems);
    return problems;
  }

  private void checkInheritance(Type self, Set<String> problems) {
    for (Type parent : hierarchy(self).skip(1).toList()) {
      if (Modifier.isFinal(parent.access())) {
        problems.add("final class " + parent.name());
      }
      for (String member : self.members().keySet()) {
        int access = parent.members().getOrDefault(member, 0);
        if (member.contains("(")
            && (access & (Modifier.FINAL | Modifier.STATIC | Modifier.PRIVATE)) == Modifier.FINAL
            && isAccessible(parent, member)) {
          problems.add("final method " + member);
        }
      }
    }
  }

  /** Only the instructions say whether a member is expected to be static. */
  private void checkStatic(ClassReader reader, Set<String> problems) {
    MethodVisitor code =
        new MethodVisitor(SpringAsmInfo.ASM_VERSION) {
          @Override
          public void visitMethodInsn(
              int opcode, String owner, String name, String descriptor, boolean isInterface) {
            check(owner, name + " " + descriptor, opcode == Opcodes.INVOKESTATIC);
          }

          @Override
          public void visitFieldInsn(int opcode, String owner, String name, String descriptor) {
            check(
                owner,
                name + " " + descriptor,
                opcode == Opcodes.GETSTATIC || opcode == Opcodes.PUTSTATIC);
          }

          private void check(String owner, String member, boolean isStatic) {
            find(owner).stream()
                .flatMap(Linker.this::hierarchy)
                .filter(type -> type.members().containsKey(member))
                .findFirst()
                .filter(type -> Modifier.isStatic(type.members().get(member)) != isStatic)
                .ifPresent(type -> problems.add("static mismatch " + owner + "." + member));
          }
        };
    reader.accept(
        new ClassVisitor(SpringAsmInfo.ASM_VERSION) {
          @Override
          public MethodVisitor visitMethod(
              int access, String name, String descriptor, String signature, String[] exceptions) {
            return code;
          }
        },
        ClassReader.SKIP_DEBUG);
  }

  private boolean resolves(Type owner, int tag, String member) {
    if (tag != FIELD && Modifier.isInterface(owner.access()) != (tag == INTERFACE_METHOD)) {
      return false;
    } else if (!Modifier.isPublic(owner.access()) && !owner.name().startsWith("dev/quoin/")) {
      return false;
    }
    return (member.startsWith("<init>") ? Stream.of(owner) : hierarchy(owner))
        .anyMatch(type -> type.members().containsKey(member) && isAccessible(type, member));
  }

  private static boolean isAccessible(Type type, String member) {
    return type.name().startsWith("dev/quoin/")
        || (type.members().get(member) & (Modifier.PUBLIC | Modifier.PROTECTED)) != 0;
  }

  private Stream<String> unimplemented(Type type) {
    Map<String, Boolean> isAbstract = new HashMap<>();
    for (Type declaring : hierarchy(type).toList()) {
      declaring
          .members()
          .forEach((member, access) ->
              isAbstract.merge(member, Modifier.isAbstract(access), Boolean::logicalAnd));
    }
    return isAbstract.keySet().stream().filter(isAbstract::get);
  }

  private Stream<Type> hierarchy(Type type) {
    return Stream.concat(
        Stream.of(type),
        type.parents().stream().flatMap(name -> find(name).stream()).flatMap(this::hierarchy));
  }

  private Optional<Type> find(String name) {
    return types.computeIfAbsent(name, Linker::read);
  }

  private static Optional<Type> read(String name) {
    try (InputStream in = Linker.class.getResourceAsStream("/" + name + ".class")) {
      return in == null ? Optional.empty() : Optional.of(parse(new ClassReader(in)));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Type parse(ClassReader reader) {
    List<String> parents = new ArrayList<>(List.of(reader.getInterfaces()));
    if (reader.getSuperName() != null) {
      parents.add(reader.getSuperName());
    }
    Map<String, Integer> members = new HashMap<>();
    reader.accept(
        new ClassVisitor(SpringAsmInfo.ASM_VERSION) {
          @Override
          public FieldVisitor visitField(
              int access, String name, String descriptor, String signature, Object value) {
            members.put(name + " " + descriptor, access);
            return null;
          }

          @Override
          public MethodVisitor visitMethod(
              int access, String name, String descriptor, String signature, String[] exceptions) {
            members.put(name + " " + descriptor, access);
            return null;
          }
        },
        ClassReader.SKIP_CODE);
    return new Type(reader.getClassName(), reader.getAccess(), parents, members);
  }
}
