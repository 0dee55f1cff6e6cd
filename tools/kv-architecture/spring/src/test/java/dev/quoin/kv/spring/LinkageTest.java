package dev.quoin.kv.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.springframework.asm.ClassWriter;
import org.springframework.asm.Opcodes;
import org.springframework.core.io.Resource;
import org.springframework.core.io.support.PathMatchingResourcePatternResolver;

/** Links the published jars against the libraries that Spring Boot and Spring Cloud select. */
class LinkageTest {
  private final Linker linker = new Linker();

  @Test
  void publishedClassesLinkAgainstSpringBootsLibraryVersions() throws IOException {
    Set<String> unchecked = publishedModules();
    Set<String> problems = new TreeSet<>();
    for (Resource file :
        new PathMatchingResourcePatternResolver()
            .getResources("classpath*:dev/quoin/kv/**/*.class")) {
      String url = file.getURL().toString();
      unchecked.removeIf(module -> url.contains("/" + module + "/"));
      for (String problem : linker.problems(file.getContentAsByteArray())) {
        problems.add(url.substring(url.lastIndexOf("dev/quoin/kv/")) + ": " + problem);
      }
    }
    assertTrue(problems.isEmpty(), String.join("\n", problems));
    assertEquals(Set.of(), unchecked, "published modules that this POM does not depend on");
  }

  private static Set<String> publishedModules() throws IOException {
    Set<String> modules = new TreeSet<>();
    Pattern.compile("<artifactId>(kv-[a-z0-9-]+)<")
        .matcher(Files.readString(Path.of("../../kv-bom/pom.xml")))
        .results()
        .forEach(match -> modules.add(match.group(1)));
    assertTrue(modules.remove("kv-bom") && modules.contains("kv-client"));
    return modules;
  }

  @Test
  void bytecodeLinkageCheckReportsEachKindOfUnresolvableReference() {
    ClassWriter broken = new ClassWriter(0);
    broken.visit(
        Opcodes.V17, 0, "Broken", null, "java/lang/Void", new String[] {"java/lang/Runnable"});
    broken
        .visitMethod(0, "notify", "()V", null, null)
        .visitMethodInsn(Opcodes.INVOKESTATIC, "java/lang/Object", "wait", "()V", false);
    broken.newClass("[Lorg/slf4j/Gone;");
    broken.newField("org/slf4j/Logger", "GONE", "I");
    broken.newMethod("org/slf4j/Logger", "getName", "()I", true);
    broken.newMethod("org/slf4j/Logger", "getName", "()Ljava/lang/String;", true);
    broken.newMethod("org/slf4j/LoggerFactory", "<init>", "()V", false);
    assertEquals(
        List.of(
            "final class java/lang/Void",
            "final method notify ()V",
            "missing class org/slf4j/Gone",
            "missing member org/slf4j/Logger.GONE I",
            "missing member org/slf4j/Logger.getName ()I",
            "missing member org/slf4j/LoggerFactory.<init> ()V",
            "static mismatch java/lang/Object.wait ()V",
            "unimplemented run ()V"),
        List.copyOf(linker.problems(broken.toByteArray())));
  }
}
