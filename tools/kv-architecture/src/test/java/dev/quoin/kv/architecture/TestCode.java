package dev.quoin.kv.architecture;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.Handle;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.InvokeDynamicInsnNode;
import org.objectweb.asm.tree.LdcInsnNode;
import org.objectweb.asm.tree.MethodInsnNode;
import org.objectweb.asm.tree.MethodNode;

/**
 * The compiled classes of tests and their fixtures. ArchUnit cannot serve here, because it omits
 * string constants, and a test describes its cluster in one.
 */
final class TestCode {
  /**
   * What some methods can reach.
   *
   * @param calls the methods, such as {@code java/lang/ProcessBuilder.start}
   * @param strings the string constants
   */
  record Uses(Set<String> calls, Set<String> strings) {}

  private final List<Path> directories;
  private final Map<String, Optional<ClassNode>> classes = new HashMap<>();

  /** Reads classes from these directories on demand. Calls into other classes are not followed. */
  TestCode(List<Path> directories) {
    this.directories = List.copyOf(directories);
  }

  /** Returns the class with this internal name and its superclasses, if the directories have it. */
  List<ClassNode> hierarchy(String name) {
    List<ClassNode> hierarchy = new ArrayList<>();
    for (ClassNode type = find(name); type != null; type = find(type.superName)) {
      hierarchy.add(type);
    }
    return hierarchy;
  }

  /** Follows the calls, lambdas and callback objects of these methods. */
  Uses reachableFrom(List<MethodNode> methods) {
    Uses uses = new Uses(new HashSet<>(), new HashSet<>());
    Set<MethodNode> visited = new HashSet<>();
    Deque<MethodNode> pending = new ArrayDeque<>(methods);
    while (!pending.isEmpty()) {
      MethodNode method = pending.pop();
      if (visited.add(method)) {
        for (Object operand : operands(method)) {
          if (operand instanceof String string) {
            uses.strings().add(string);
          } else if (operand instanceof Handle call) {
            uses.calls().add(call.getOwner() + "." + call.getName());
            pending.addAll(targets(call));
          }
        }
      }
    }
    return uses;
  }

  private static List<Object> operands(MethodNode method) {
    List<Object> operands = new ArrayList<>();
    for (AbstractInsnNode instruction : method.instructions) {
      if (instruction instanceof MethodInsnNode call) {
        operands.add(new Handle(0, call.owner, call.name, call.desc, call.itf));
      } else if (instruction instanceof InvokeDynamicInsnNode lambdaOrConcatenation) {
        operands.addAll(List.of(lambdaOrConcatenation.bsmArgs));
      } else if (instruction instanceof LdcInsnNode constant) {
        operands.add(constant.cst);
      }
    }
    return operands;
  }

  private List<MethodNode> targets(Handle call) {
    List<MethodNode> targets = new ArrayList<>();
    for (ClassNode type : hierarchy(call.getOwner())) {
      // Others may call the methods of a new object through its supertypes.
      boolean escapes =
          call.getName().equals("<init>")
              && (type.outerClass != null
                  || !List.of("java/lang/AutoCloseable").containsAll(type.interfaces));
      for (MethodNode method : type.methods) {
        boolean isCalled = method.name.equals(call.getName()) && method.desc.equals(call.getDesc());
        boolean mayOverride =
            (method.access & (Opcodes.ACC_PUBLIC | Opcodes.ACC_PROTECTED)) != 0
                && (method.access & Opcodes.ACC_STATIC) == 0;
        if (isCalled || (escapes && mayOverride) || method.name.equals("<clinit>")) {
          targets.add(method);
        }
      }
    }
    return targets;
  }

  private @Nullable ClassNode find(String name) {
    return classes
        .computeIfAbsent(
            name,
            _ ->
                directories.stream()
                    .map(directory -> directory.resolve(name + ".class"))
                    .filter(Files::exists)
                    .findFirst()
                    .map(TestCode::read))
        .orElse(null);
  }

  private static ClassNode read(Path file) {
    try {
      ClassNode type = new ClassNode();
      new ClassReader(Files.readAllBytes(file))
          .accept(type, ClassReader.SKIP_DEBUG | ClassReader.SKIP_FRAMES);
      return type;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
