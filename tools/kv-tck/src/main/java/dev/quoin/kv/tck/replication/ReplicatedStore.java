package dev.quoin.kv.tck.replication;

import dev.quoin.kv.Kv;
import java.util.List;
import java.util.Set;

/**
 * A running replicated store into which {@link ReplicationTck} injects faults. It must have an
 * empty keyspace {@link #KEYSPACE} that routes keys by tag: the text between the first <code>{
 * </code> and the next <code>}</code>, or else the whole key.
 *
 * <p>Unsupported faults must fail with {@code UNSUPPORTED}. The fault methods are called by one
 * thread at a time and may block. Clients are used by many threads.
 */
public interface ReplicatedStore extends AutoCloseable {
  /** The keyspace that the kit uses. */
  String KEYSPACE = "tck";

  /** A fault that can be injected into a node. */
  enum Fault {
    /** The node is killed, and restarted later. */
    KILL,
    /** The node is partitioned from the other nodes. */
    CUT,
    /** The node is paused, and resumed later. */
    PAUSE
  }

  /** Returns the faults that this store supports. It must reject the others. */
  Set<Fault> faults();

  /** Returns the names of the nodes. The store must stay available while a minority is faulty. */
  List<String> nodes();

  /** Returns a new client, with its own session, that knows all nodes. The caller closes it. */
  Kv client();

  /** Returns a new client that connects only to this node. The caller closes it. */
  Kv client(String node);

  /** Stops a node abruptly, as {@code kill -9} does. */
  void kill(String node);

  /** Restarts a killed node with its existing data. */
  void restart(String node);

  /** Drops all messages between a node and the other nodes. Clients can still reach the node. */
  void cut(String node);

  /** Ends the partition that {@link #cut} started. */
  void heal(String node);

  /** Pauses a node, as {@code kill -STOP} does, while time keeps passing. */
  void pause(String node);

  /** Resumes a paused node. */
  void resume(String node);

  /** Returns the state of each node as text. The kit prints it when a test fails. */
  String describe();

  /** Stops all nodes. */
  @Override
  void close();
}
