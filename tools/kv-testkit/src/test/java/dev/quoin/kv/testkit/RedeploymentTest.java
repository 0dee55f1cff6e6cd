package dev.quoin.kv.testkit;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Kv;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.core.EmbeddedKv;
import dev.quoin.kv.server.Node;
import dev.quoin.kv.server.config.NodeSettings;
import dev.quoin.kv.storage.mmap.MmapEngine;
import dev.quoin.kv.storage.mmap.MmapOptions;
import dev.quoin.kv.tck.Workers;
import dev.quoin.kv.transport.netty.NettyTransport;
import java.io.File;
import java.lang.ref.WeakReference;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * An application with its own copy of Quoin is collected after it has closed its store and client.
 */
@Tag("integration")
class RedeploymentTest {
  /** Runs in the application's class loader. */
  public record Application(Path directory, String endpoint) implements Runnable {
    @Override
    public void run() {
      try (Kv store = EmbeddedKv.open(MmapEngine.open(MmapOptions.at(directory)));
          Kv client =
              KvClient.builder().transport(NettyTransport.client()).endpoints(endpoint).build()) {
        for (Kv kv : List.of(store, client)) {
          kv.transact(tx -> {
            tx.increment("visits", utf8("all"), 1);
            return true;
          });
        }
      }
    }
  }

  /**
   * When a copy of Netty is unloaded, the copy on the class path loses its native methods too. That
   * would break later tests, so this one has its own JVM.
   */
  @Test
  void classLoaderIsCollectedOnceItsIdleThreadsHaveEnded(@TempDir Path directory) throws Exception {
    Path output = directory.resolve("output");
    Process child =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx512m",
                // The JDK holds the last record type that it has linked through a soft reference.
                "-XX:SoftRefLRUPolicyMSPerMB=0",
                "-cp",
                System.getProperty("java.class.path"),
                getClass().getName(),
                directory.toString())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    try {
      assertThat(child.waitFor()).as("%s", Files.readString(output)).isZero();
    } finally {
      child.destroyForcibly();
    }
  }

  public static void main(String[] arguments) throws Exception {
    Path directory = Path.of(arguments[0]);
    NodeSettings settings =
        NodeSettings.parse(
            "quoin.listeners.main { endpoint = \"127.0.0.1:0\", transport = netty }",
            "a test",
            Map.of("QUOIN_STORE_DATA", directory.resolve("node").toString()));
    try (Node node = Node.builder().settings(settings).start()) {
      WeakReference<ClassLoader> loader =
          run(directory.resolve("store"), String.valueOf(node.endpoints().get("main")));

      // Idle threads take 30 s to end, which is longer than Awaits allows.
      for (int polls = 0; polls < 100 && !loader.refersTo(null); polls++) {
        Thread.sleep(1_000);
        System.gc();
      }
      assertThat(loader.get()).isNull();
      assertThat(System.getProperty("io.netty.jfr.enabled")).isNull();
    }
  }

  private static WeakReference<ClassLoader> run(Path directory, String endpoint) throws Exception {
    List<URL> urls = new ArrayList<>();
    for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
      urls.add(Path.of(entry).toUri().toURL());
    }
    try (URLClassLoader loader =
        new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
      Runnable application =
          (Runnable)
              loader
                  .loadClass(Application.class.getName())
                  .getConstructor(Path.class, String.class)
                  .newInstance(directory, endpoint);
      Workers request = new Workers();
      request.start(application::run);
      request.join();
      return new WeakReference<>(loader);
    }
  }
}
