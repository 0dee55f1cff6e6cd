package dev.quoin.kv.bench.torture;

import dev.quoin.kv.bench.run.ChildProcess;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * One network namespace per node, joined by a bridge in the namespace of this process, which must
 * be a private one. No namespace has a route to the outside, and all of them are removed when this
 * process exits.
 *
 * <p>Every host has an address in two subnets. Nodes and most clients use the first. Clients that
 * use the second have a different source address, so that a partition can put them on the other
 * side.
 */
final class Namespaces implements AutoCloseable {
  /** The source address of clients that use the first subnet. */
  static final String CLIENTS = address(254);

  /** The source address of clients that use the second subnet. */
  static final String OTHER_CLIENTS = inSecondSubnet(CLIENTS);

  /** Process {@code i} keeps the namespace of node {@code i + 1} alive until its input closes. */
  private final List<Process> holders = new ArrayList<>();

  static String address(int node) {
    return "10.77.0." + node;
  }

  static String inSecondSubnet(String address) {
    return address.replace("10.77.0.", "10.77.1.");
  }

  /**
   * Returns the prefix that runs a command in a new private namespace, as root of that namespace.
   */
  static List<String> isolated() {
    return List.of("unshare", "--user", "--map-root-user", "--net");
  }

  void create(int nodes) throws IOException, InterruptedException {
    if (!run(List.of(), "ip -o link show").strip().matches("1: lo:.*(\\n\\d+: \\w+@NONE:.*)*")) {
      throw new IOException("this process is not in a private network namespace");
    }
    run(List.of(), "ip link add br0 type bridge");
    bringUp(List.of(), "br0", CLIENTS);
    for (int node = 1; node <= nodes; node++) {
      Process holder = new ProcessBuilder("unshare", "--net", "sh", "-c", "echo; exec cat").start();
      holders.add(holder);
      if (holder.getInputStream().read() < 0) {
        throw new IOException("unshare --net failed with exit code " + holder.waitFor());
      }
      run(
          List.of(),
          "ip link add to-n%s up master br0 type veth peer name eth0 netns %s"
              .formatted(node, holder.pid()));
      bringUp(on(node), "eth0", address(node));
    }
  }

  private static void bringUp(List<String> host, String device, String address)
      throws IOException, InterruptedException {
    run(host, "ip address add %s/24 dev %s".formatted(address, device));
    run(host, "ip address add %s/24 dev %s".formatted(inSecondSubnet(address), device));
    run(host, "ip link set %s up".formatted(device));
    run(host, "ip link set lo up");
    run(
        host,
        "nft add table ip faults ; add chain ip faults arriving { type filter hook input priority 0"
            + " ; }");
  }

  /** Returns the prefix that runs a command in the namespace of a node. */
  List<String> on(int node) {
    return List.of("nsenter", "--net=/proc/" + holders.get(node - 1).pid() + "/ns/net");
  }

  /** Silently drops the packets that arrive at a node from an address. */
  void drop(String from, int node) throws IOException, InterruptedException {
    run(on(node), "nft add rule ip faults arriving ip saddr %s drop".formatted(from));
  }

  /** Drops the packets that arrive at clients from an address. */
  void dropAtClients(String from) throws IOException, InterruptedException {
    run(List.of(), "nft add rule ip faults arriving ip saddr %s drop".formatted(from));
  }

  void heal() throws IOException, InterruptedException {
    String flush = "nft flush chain ip faults arriving";
    run(List.of(), flush);
    for (int node = 1; node <= holders.size(); node++) {
      run(on(node), flush);
    }
  }

  private static String run(List<String> host, String line)
      throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(host);
    command.addAll(List.of(line.split(" ", -1)));
    return ChildProcess.output("'" + line + "'", command);
  }

  @Override
  public void close() {
    holders.forEach(Process::destroy);
  }
}
