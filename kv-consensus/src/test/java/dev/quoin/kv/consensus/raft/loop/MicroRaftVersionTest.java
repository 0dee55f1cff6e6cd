package dev.quoin.kv.consensus.raft.loop;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import io.microraft.report.RaftNodeReport.RaftNodeReportReason;
import java.io.IOException;
import java.io.InputStream;
import java.lang.module.ModuleFinder;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code ReleasedMicroRaftTest}, in kv-architecture, starts a node on an earlier version. */
class MicroRaftVersionTest {
  private static final Class<?> REASONS = RaftNodeReportReason.class;

  @TempDir Path directory;

  @Test
  void buildUsesTheRequiredMicroRaftVersion() {
    assertThat(REASONS.getPackage().getImplementationVersion())
        .isEqualTo(MicroRaftVersion.REQUIRED);
    assertThatCode(MicroRaftVersion::check).doesNotThrowAnyException();
  }

  @Test
  void versionCheckRejectsANewerMicroRaftLibraryOnTheClassPathOrModulePath() throws IOException {
    Path jar = jar("microraft", "0.10");
    assertThatThrownBy(() -> checkOnClassPath(jar))
        .hasMessageContainingAll("found 0.10", "microraft-0.10.jar", "io.microraft:microraft")
        .isInstanceOfSatisfying(
            KvException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.UNSUPPORTED));
    assertThatThrownBy(() -> checkOnModulePath(jar, "microraft"))
        .hasMessageContaining("found 0.10");
  }

  @Test
  void microRaftVersionCheckAcceptsAnApplicationJarThatBundlesTheLibrary() throws IOException {
    Path jar = jar("shop", "3.1");
    assertThatCode(() -> checkOnClassPath(jar)).doesNotThrowAnyException();
    assertThatCode(() -> checkOnModulePath(jar, "shop")).doesNotThrowAnyException();
  }

  private static void checkOnClassPath(Path jar) throws IOException, ClassNotFoundException {
    try (URLClassLoader loader = new URLClassLoader(new URL[] {jar.toUri().toURL()}, null)) {
      MicroRaftVersion.check(loader.loadClass(REASONS.getName()));
    }
  }

  private static void checkOnModulePath(Path jar, String module) throws ClassNotFoundException {
    ModuleLayer boot = ModuleLayer.boot();
    var modules =
        boot.configuration().resolve(ModuleFinder.of(jar), ModuleFinder.of(), Set.of(module));
    ClassLoader loader = boot.defineModulesWithOneLoader(modules, null).findLoader(module);
    MicroRaftVersion.check(loader.loadClass(REASONS.getName()));
  }

  private Path jar(String title, String version) throws IOException {
    Manifest manifest = new Manifest();
    manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
    manifest.getMainAttributes().put(Attributes.Name.IMPLEMENTATION_TITLE, title);
    manifest.getMainAttributes().put(Attributes.Name.IMPLEMENTATION_VERSION, version);
    Path jar = directory.resolve(title + "-" + version + ".jar");
    try (JarOutputStream out = new JarOutputStream(Files.newOutputStream(jar), manifest)) {
      String name = REASONS.getName().replace('.', '/') + ".class";
      out.putNextEntry(new JarEntry(name));
      try (InputStream in = requireNonNull(REASONS.getResourceAsStream("/" + name))) {
        in.transferTo(out);
      }
    }
    return jar;
  }
}
