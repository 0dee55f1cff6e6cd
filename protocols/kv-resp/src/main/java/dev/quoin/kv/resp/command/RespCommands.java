package dev.quoin.kv.resp.command;

import dev.quoin.kv.resp.codec.RespArguments;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The table of all commands. Looks up a command without allocating a string for its name. */
public final class RespCommands {
  /** The log2 of the hash table size, chosen so that most slots stay empty. */
  private static final int SLOT_BITS = 8;

  private static final int SLOTS = 1 << SLOT_BITS;

  /** The multiplier for Fibonacci hashing: 2^64 divided by the golden ratio. */
  private static final long HASH_MULTIPLIER = 0x9E3779B97F4A7C15L;

  private static final List<RespCommand> ALL =
      Stream.of(
              StringCommands.ALL,
              SetCommands.ALL,
              ExpiryCommands.ALL,
              NumberCommands.ALL,
              RangeCommands.ALL,
              HashReads.ALL,
              HashWrites.ALL,
              KeyCommands.ALL,
              DumpCommands.ALL,
              ConnectionCommands.ALL,
              TransactionCommands.ALL,
              SubscriptionCommands.ALL,
              ServerCommands.ALL,
              ClusterCommands.ALL)
          .flatMap(List::stream)
          .toList();

  private static final List<String> COMMAND_NAMES = ALL.stream().map(RespCommand::name).toList();
  private static final long[] NAMES = new long[SLOTS];
  private static final @Nullable RespCommand[] COMMANDS = new RespCommand[SLOTS];

  static {
    for (RespCommand command : ALL) {
      long name = RespArguments.pack(command.name());
      int slot = slotOf(name);
      while (COMMANDS[slot] != null) {
        slot = (slot + 1) % SLOTS;
      }
      NAMES[slot] = name;
      COMMANDS[slot] = command;
    }
  }

  private RespCommands() {}

  /** Returns the names of all commands, in upper case. */
  public static List<String> names() {
    return COMMAND_NAMES;
  }

  static List<RespCommand> all() {
    return ALL;
  }

  /** Returns the command named by argument 0, or null if it is unknown. */
  static @Nullable RespCommand of(RespArguments arguments) {
    RespCommand found = named(arguments.packedName());
    // Different names can have the same packed value, so compare the name itself.
    return found == null || arguments.is(0, found.name()) ? found : null;
  }

  /** Returns the command with the given packed name, or null. */
  static @Nullable RespCommand named(long packed) {
    int slot = slotOf(packed);
    while (COMMANDS[slot] != null) {
      if (NAMES[slot] == packed) {
        return COMMANDS[slot];
      }
      slot = (slot + 1) % SLOTS;
    }
    return null;
  }

  /** Returns the command with the given upper-case name, or null. */
  static @Nullable RespCommand named(String name) {
    return ALL.stream().filter(command -> command.name().equals(name)).findFirst().orElse(null);
  }

  private static int slotOf(long name) {
    return (int) ((name * HASH_MULTIPLIER) >>> (Long.SIZE - SLOT_BITS));
  }
}
