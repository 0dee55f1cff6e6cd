package dev.quoin.kv.tck;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;

/**
 * Allocates ports for nodes whose addresses must be known before they listen.
 *
 * <p>The ports lie below the ephemeral range. An ephemeral port could be assigned to another socket
 * before the node listens on it or while the node is down, even to a client of that node, which
 * would then connect to itself.
 *
 * <p>JVMs that run tests at the same time get different ports. A JVM takes ports only from blocks
 * that it has reserved, and reserves a block by keeping that block's lock port bound until it
 * exits.
 */
public final class FreePorts {
  /** The servers of the JCache TCK listen on ports from 10,000 to 10,011. */
  private static final int FIRST = 10_200;

  /** The size of the range. Higher ports are for {@code kv dev --port 0}, which takes no locks. */
  private static final int COUNT = 9_800;

  private static final int BLOCK_SIZE = 100;

  /** The lock sockets of this JVM's blocks, by block. Their ports lie just below {@link #FIRST}. */
  private static final Map<Integer, ServerSocket> reserved = new HashMap<>();

  /** The offset of the next port to try. Ports repeat only after the whole range was used. */
  private static int next = ThreadLocalRandom.current().nextInt(COUNT);

  private FreePorts() {}

  /** Returns the first of {@code count} consecutive ports that are not in use. */
  public static synchronized int next(int count) {
    for (int looked = 0; looked < COUNT; looked += count) {
      int first = FIRST + next;
      next = (next + count) % COUNT;
      if (IntStream.range(first, first + count).allMatch(FreePorts::isFree)) {
        return first;
      }
    }
    throw new AssertionError("cannot find " + count + " consecutive free ports");
  }

  private static boolean isFree(int port) {
    int block = (port - FIRST) / BLOCK_SIZE;
    try {
      if (!reserved.containsKey(block)) {
        reserved.put(block, bind(FIRST - 1 - block));
      }
      bind(port).close();
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  private static ServerSocket bind(int port) throws IOException {
    return new ServerSocket(port, 1, InetAddress.getLoopbackAddress());
  }
}
