package dev.quoin.kv.dist;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.dist.Distribution.Answer;
import dev.quoin.kv.dist.Licenses.Library;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the unpacked archive as a user with only a Java runtime would run it. */
class DistributionTest {
  @TempDir static Path directory;

  private static Distribution kv;

  @BeforeAll
  static void unpack() throws Exception {
    kv = Distribution.unpack(Files.createDirectory(directory.resolve("with spaces in it")));
  }

  @Test
  void cliLauncherStoresAnEntryAndReadsItBackWhenInvokedThroughASymlink() throws Exception {
    Path data = directory.resolve("store");
    assertThat(kv.run("put", "k", "a value", "--data", data)).isEqualTo(new Answer(0, "OK\n", ""));
    Path link = Files.createSymbolicLink(directory.resolve("kv"), kv.home().resolve("bin/kv"));
    assertThat(kv.run(link, "", "get", "k", "--data", data).out()).isEqualTo("a value");
    assertThat(kv.run("get", "other", "--data", data).code()).isEqualTo(1);
    Answer piped = kv.runWithInput("count\nget other\ncount\n", "shell", "--data", data);
    assertThat(piped.out()).isEqualTo("1\n");
    assertThat(piped.err()).startsWith("kv: key other not found\n").contains("line 2");
    assertThat(piped.code()).isEqualTo(1);
  }

  @Test
  void fileThatEndsWithALineFeedSurvivesPipesAndRedirections() throws Exception {
    String script =
        """
        cd "$1" && printf '\\377\\000\\n' >original &&
        "$0" put a --data one <original &&
        "$0" get a --data one | "$0" put b --data two &&
        "$0" get b --data two >copy
        """;
    Answer answer =
        kv.run(Path.of("/bin/sh"), "", "-c", script, kv.home().resolve("bin/kv"), directory);
    assertThat(answer.code()).as(answer.err()).isZero();
    assertThat(directory.resolve("copy")).hasBinaryContent(new byte[] {-1, 0, '\n'});
  }

  @Test
  void launcherReadsUtf8InAnyLocaleAndLeavesTheLocaleToALockedCommand() throws Exception {
    String script =
        """
        export LC_ALL=C
        "$0" put "$(printf '\\303\\274')" one --data "$1"
        "$0" get --readable '\\xc3\\xbc' --data "$1" && echo
        "$0" put "$(printf '\\377')" two --data "$1" || echo "$?"
        "$0" lock name --data "$1" -- sh -c 'echo "$LC_ALL"'
        """;
    Answer answer =
        kv.run(
            Path.of("/bin/sh"),
            "",
            "-c",
            script,
            kv.home().resolve("bin/kv"),
            directory.resolve("utf8"));
    assertThat(answer.out()).isEqualTo("OK\none\n2\nC\n");
  }

  @Test
  void launcherPrintsVersionHelpAndTypoSuggestions() throws Exception {
    Answer unknown = kv.run("gte", "k");
    assertThat(unknown.code()).isEqualTo(2);
    assertThat(unknown.err()).contains("unknown command: gte (did you mean get?)");
    assertThat(kv.run("version").out()).isEqualTo("quoin " + Distribution.VERSION + "\n");
    assertThat(kv.run("help").out()).contains("shell", "server").doesNotContain("bench");
  }

  @Test
  void packagedNodeServesNativeGrpcAndHttpClients() throws Exception {
    Path err = directory.resolve("node.err");
    Process node =
        kv.builder(kv.home().resolve("bin/kv"), "dev", "--nodes", 1, "--port", 0)
            .redirectError(err.toFile())
            .start();
    try (BufferedReader out = node.inputReader()) {
      Map<String, String> endpoints = endpoints(out);
      String netty = endpoints.get("main");
      String grpc = endpoints.get("grpc");
      assertThat(kv.run("put", "k", "v", "--endpoints", netty).out()).isEqualTo("OK\n");
      assertThat(kv.run("get", "k", "--endpoints", grpc, "--transport", "grpc"))
          .isEqualTo(new Answer(0, "v", ""));
      assertThat(kv.run("version", "--endpoints", netty).out())
          .contains("node node-1: quoin " + Distribution.VERSION);
      URI entry = URI.create("http://" + endpoints.get("web") + "/v1/keyspaces/default/entries/k");
      try (InputStream value = entry.toURL().openStream()) {
        assertThat(value.readAllBytes()).containsExactly('v');
      }
      node.destroy();
      assertThat(node.waitFor(60, TimeUnit.SECONDS)).isTrue();
      assertThat(node.exitValue()).isEqualTo(143);
    } catch (Exception | AssertionError e) {
      throw new AssertionError("standard error of the node:\n" + Files.readString(err), e);
    } finally {
      node.destroyForcibly();
    }
  }

  @Test
  void tlsAddOnArchiveContainsTheNativeLibraries() throws Exception {
    Distribution other = Distribution.unpack(Files.createDirectory(directory.resolve("tls")));
    other.add("quoin-tls-" + Distribution.VERSION);
    try (ZipFile jar = new ZipFile(other.home().resolve("lib/quoin-tls.jar").toFile())) {
      assertThat(jar.stream().map(ZipEntry::getName))
          .contains(
              "io/netty/internal/tcnative/SSL.class",
              "META-INF/native/libnetty_tcnative_linux_x86_64.so",
              "META-INF/native/libnetty_tcnative_linux_aarch_64.so");
    }
    assertThat(other.run("version").code()).isZero();
  }

  @Test
  void rocksDbEngineIsAvailableOnlyAfterItsAddOnArchiveIsUnpacked() throws Exception {
    Distribution other = Distribution.unpack(Files.createDirectory(directory.resolve("rocks")));
    Path data = directory.resolve("rocks-store");
    Answer without = other.run("put", "k", "v", "--data", data, "--engine", "rocks");
    assertThat(without.code()).isEqualTo(2);
    assertThat(without.err())
        .contains("unpack quoin-rocks-" + Distribution.VERSION + ".tar.gz over the distribution")
        .contains("-C " + other.home());
    assertThat(other.run("dev", "--engine", "rocks").err()).isEqualTo(without.err());

    other.add("quoin-rocks-" + Distribution.VERSION);
    assertThat(other.run("put", "k", "v", "--data", data, "--engine", "rocks").out())
        .isEqualTo("OK\n");
    Answer found = kv.run("get", "k", "--data", data);
    assertThat(found.code()).isEqualTo(2);
    assertThat(found.err()).contains("engine rocks is not installed");
  }

  @Test
  void launcherCreatesAClassDataArchiveAndUsesItOnTheNextStart() throws Exception {
    Path cache = directory.resolve("cache");
    // Class data sharing does not work for a jar whose path contains spaces.
    Distribution cached =
        Distribution.unpack(Files.createDirectory(directory.resolve("quick")))
            .withClassCache(cache);
    Answer first = cached.run("version");
    while (!hasClassArchive(cache)) {
      TimeUnit.MILLISECONDS.sleep(50);
    }
    assertThat(cached.run("version")).isEqualTo(first);
    ProcessBuilder logged =
        cached.builder(cached.home().resolve("bin/kv"), "version").redirectErrorStream(true);
    logged.environment().put("KV_JAVA_OPTS", "-Xlog:class+load");
    assertThat(Distribution.text(logged.start()).lines())
        .anyMatch(line -> line.contains("dev.quoin.kv.cli.Main source: shared objects file"));
  }

  @Test
  void userJvmFlagsOverrideTheLauncherDefaults() throws Exception {
    assertThat(flagsOfANode("KV_JAVA_OPTS", ""))
        .containsKeys("MaxHeapSize", "MaxDirectMemorySize", "MaxNewSize");
    for (String variable : List.of("KV_JAVA_OPTS", "JAVA_TOOL_OPTIONS")) {
      assertThat(flagsOfANode(variable, "-Xmx100m -XX:+UseParallelGC -XX:MaxInlineLevel=7"))
          .containsEntry("MaxHeapSize", Long.toString(100 << 20))
          .containsEntry("MaxInlineLevel", "7")
          .containsEntry("MaxDirectMemorySize", Long.toString(75 << 20));
    }
    assertThat(flagsOfANode("KV_JAVA_OPTS", "-Xmx64m"))
        .containsEntry("MaxNewSize", Long.toString(16 << 20));
    assertThat(flagsOfANode("KV_JAVA_OPTS", "-Xms1g -Xmx1g"))
        .containsEntry("InitialHeapSize", Long.toString(1 << 30));
  }

  @ParameterizedTest
  @CsvSource({
    "KV_JAVA_OPTS, @%s",
    "JDK_JAVA_OPTIONS, \"@%s\"",
    "JAVA_TOOL_OPTIONS, -XX:VMOptionsFile=%s"
  })
  void flagsInAFileOverrideTheDefaultsAndSizeTheOthers(String variable, String reference)
      throws Exception {
    String flags = "\"-Xmx100m\"\t-XX:+UseG1GC\r\n-XX:MaxInlineLevel=7";
    String comment = reference.contains("@") ? "# Don't set -Xmn1g\n" : "";
    Path file = Files.writeString(directory.resolve("jvm.options"), comment + flags);
    assertThat(flagsOfANode(variable, reference.formatted(file)))
        .containsEntry("MaxHeapSize", Long.toString(100 << 20))
        .containsEntry("MaxInlineLevel", "7")
        .containsEntry("MaxNewSize", Long.toString(25 << 20))
        .containsEntry("MaxDirectMemorySize", Long.toString(75 << 20));
  }

  @Test
  void flagsInAHotSpotSettingsFileOverrideTheDefaults() throws Exception {
    Path file = Files.writeString(directory.resolve("hotspotrc"), "MaxHeapSize=100m\n+UseG1GC\n");
    assertThat(flagsOfANode("KV_JAVA_OPTS", "-XX:Flags=" + file))
        .containsEntry("MaxHeapSize", Long.toString(100 << 20))
        .containsEntry("MaxDirectMemorySize", Long.toString(75 << 20));
  }

  @Test
  void flagsInAFileOverrideTheDefaultsOfAShortCommand() throws Exception {
    String flags = "-XX:+UseG1GC -XX:TieredStopAtLevel=3 -XX:-ExitOnOutOfMemoryError";
    Path file = Files.writeString(directory.resolve("short.options"), flags);
    ProcessBuilder version =
        kv.builder(kv.home().resolve("bin/kv"), "version").redirectErrorStream(true);
    version.environment().put("JDK_JAVA_OPTIONS", "@" + file + " -XX:+PrintCommandLineFlags");
    assertThat(Distribution.text(version.start())).contains(flags.split(" ", -1));
  }

  private static Map<String, String> flagsOfANode(String variable, String flags) throws Exception {
    ProcessBuilder node =
        kv.builder(kv.home().resolve("bin/kv"), "server", "--help").redirectErrorStream(true);
    node.environment().put(variable, flags + " -XX:+PrintCommandLineFlags");
    String output = Distribution.text(node.start());
    assertThat(output).contains("Run a node.").doesNotContainIgnoringCase("warning");
    return Pattern.compile("-XX:(\\w+)=(\\S+)")
        .matcher(output)
        .results()
        .collect(
            Collectors.toMap(flag -> flag.group(1), flag -> flag.group(2), (first, last) -> last));
  }

  /** Does not enter the directory "new", in which the launcher is still creating and deleting. */
  private static boolean hasClassArchive(Path cache) throws IOException {
    if (!Files.isDirectory(cache) || cache.endsWith("new")) {
      return cache.endsWith("made-of");
    }
    try (DirectoryStream<Path> entries = Files.newDirectoryStream(cache)) {
      for (Path entry : entries) {
        if (hasClassArchive(entry)) {
          return true;
        }
      }
    }
    return false;
  }

  @Test
  void distributionHasLicenseConfigAndManPage() {
    assertThat(kv.home().resolve("LICENSE")).isNotEmptyFile();
    assertThat(kv.home().resolve("README.md")).isNotEmptyFile();
    assertThat(kv.home().resolve("etc/quoin.conf")).isNotEmptyFile();
    assertThat(kv.home().resolve("share/systemd/quoin.service")).isNotEmptyFile();
    assertThat(kv.home().resolve("share/man/man1/kv.1")).content().contains("kv put KEY [VALUE]");
    assertThat(kv.home().resolve("share/zsh/site-functions/_kv")).content().startsWith("#compdef");
  }

  @ParameterizedTest
  @ValueSource(strings = {"quoin-", "quoin-aws-", "quoin-rocks-", "quoin-tls-"})
  void archiveHasTheLicenseAndNoticesOfEveryBundledLibrary(String prefix, @TempDir Path empty)
      throws Exception {
    Licenses licenses = new Licenses(Distribution.unpack(empty, prefix + Distribution.VERSION));
    assertThat(licenses.libraries())
        .extracting(Library::artifact)
        .contains("jline-reader", "protobuf-java", "slf4j-api", "rocksdbjni", "sts");
    assertThat(licenses.omissions()).as("omissions in kv-dist/src/main/licenses").isEmpty();
  }

  @Test
  @DisabledIfSystemProperty(
      named = "quoin.dist.build",
      matches = "offline=true",
      disabledReason = "Maven skips the SBOM plugin when offline")
  void sbomListsExactlyTheBundledLibraries() throws Exception {
    String sbom = Files.readString(kv.home().resolve("share/sbom/quoin.cdx.json"));
    Pattern thirdParty = Pattern.compile("\"purl\" *: *\"(pkg:maven/(?!dev\\.quoin/)[^?\"]+)");
    assertThat(thirdParty.matcher(sbom).results().map(url -> url.group(1)))
        .hasSameElementsAs(new Licenses(kv).libraries().stream().map(Library::packageUrl).toList());
  }

  /** The libraries are those of this test's class path, from which the archives were made. */
  @Test
  void everyListedLibraryHasAFileInTheArchives() throws Exception {
    Set<String> shipped = new HashSet<>();
    for (String jar : List.of("quoin", "quoin-aws", "quoin-rocks", "quoin-tls")) {
      List<String> files = filesOf(Path.of("target/lib", jar + ".jar"));
      assertThat(files).as(jar).contains("META-INF/LICENSE");
      files.stream().filter(name -> !name.equals("META-INF/LICENSE")).forEach(shipped::add);
    }
    shipped.remove("META-INF/MANIFEST.MF");
    String[] classPath = System.getProperty("java.class.path").split(File.pathSeparator, -1);

    for (Library library : new Licenses(kv).libraries()) {
      List<Path> jars =
          Stream.of(classPath)
              .map(Path::of)
              .filter(jar -> jar.getParent().endsWith(library.artifact() + "/" + library.version()))
              .toList();
      assertThat(jars)
          .as(library.artifact())
          .isNotEmpty()
          .allSatisfy(jar -> assertThat(filesOf(jar)).anyMatch(shipped::contains));
    }
  }

  private static List<String> filesOf(Path jar) throws IOException {
    try (ZipFile zip = new ZipFile(jar.toFile())) {
      return zip.stream().filter(entry -> !entry.isDirectory()).map(ZipEntry::getName).toList();
    }
  }

  @Test
  void bashCompletesACommandName() throws Exception {
    Path completion = kv.home().resolve("share/bash-completion/completions/kv");
    String script =
        "source \"$0\"; COMP_WORDS=(kv key); COMP_CWORD=1; _complete_kv kv key kv;"
            + " echo ${COMPREPLY[@]}";
    Answer completed = kv.run(Path.of("bash"), "", "-c", script, completion);
    assertThat(completed.out()).as("%s", completed.err()).isEqualTo("keyspace\n");
  }

  /** Waits until the node is ready, and returns its endpoints by listener name. */
  private static Map<String, String> endpoints(BufferedReader out) throws IOException {
    Pattern listening = Pattern.compile(".* listens at (\\S+) \\((.*)\\)");
    Map<String, String> endpoints = new HashMap<>();
    for (String line = out.readLine(); line != null; line = out.readLine()) {
      Matcher listener = listening.matcher(line);
      if (listener.matches()) {
        endpoints.put(listener.group(2), listener.group(1));
      } else if (line.startsWith("ready: ")) {
        return endpoints;
      }
    }
    throw new AssertionError("the node ended before it was ready");
  }

  @Test
  void launcherLeavesTheLogFormatToTheUsersLoggingFile() throws Exception {
    ProcessBuilder version =
        kv.builder(kv.home().resolve("bin/kv"), "version").redirectErrorStream(true);
    version
        .environment()
        .put("KV_JAVA_OPTS", "-Djava.util.logging.config.file=own -XshowSettings:properties");
    assertThat(Distribution.text(version.start()))
        .contains("java.util.logging.config.file = own")
        .doesNotContain("SimpleFormatter.format");
  }
}
