package dev.quoin.kv.spring;

import dev.quoin.kv.KvException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;

/** The JVMs of a test, which have heaps of 256 MiB and share one log. */
final class Processes {
  private static final String JAVA_HOME = System.getProperty("java.home");

  private final Path log;
  private final List<Process> started = new ArrayList<>();

  Processes(Path log) {
    this.log = log;
  }

  /** Starts the example's fat jar. {@code -Dshop.java.home=DIR} selects another JDK for it. */
  Process startShop(String... properties) throws IOException {
    List<String> arguments = new ArrayList<>(List.of("-jar", "target/shop.jar"));
    arguments.addAll(List.of(properties));
    return start(System.getProperty("shop.java.home", JAVA_HOME), arguments);
  }

  Process startJava(String... arguments) throws IOException {
    return start(JAVA_HOME, List.of(arguments));
  }

  private Process start(String javaHome, List<String> arguments) throws IOException {
    List<String> command =
        new ArrayList<>(
            List.of(
                Path.of(javaHome, "bin", "java").toString(),
                "-Xmx256m",
                "-XX:TieredStopAtLevel=1"));
    command.addAll(arguments);
    Process process =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
            .start();
    started.add(process);
    return process;
  }

  String output() throws IOException {
    return Files.readString(log);
  }

  void killAll() throws InterruptedException {
    for (Process process : started) {
      process.destroyForcibly().waitFor();
    }
  }

  /** Waits for a condition of a process that may not listen yet. */
  static void await(Callable<Boolean> condition) throws Exception {
    while (true) {
      try {
        if (condition.call()) {
          return;
        }
      } catch (IOException | KvException e) {
        // The test's timeout ends the wait.
      }
      Thread.sleep(200);
    }
  }

  static int[] freePorts(int count) throws IOException {
    List<ServerSocket> sockets = new ArrayList<>();
    try {
      while (sockets.size() < count) {
        sockets.add(new ServerSocket(0, 1, InetAddress.getLoopbackAddress()));
      }
      return sockets.stream().mapToInt(ServerSocket::getLocalPort).toArray();
    } finally {
      for (ServerSocket socket : sockets) {
        socket.close();
      }
    }
  }
}
