package dev.quoin.kv.resp.command;

import dev.quoin.kv.resp.codec.RespArguments;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** All commands, found by their names without making a text of them. */
public final class RespCommands {
  /** So many bits number the slots of the table, most of which stay empty. */
  private static final int SLOT_BITS = 8;

  private static final int SLOTS = 1 << SLOT_BITS;

  /** Spreads names over the slots: 2^64 over the golden ratio. */
  private static final long SPREAD = 0x9E3779B97F4A7C15L;

  private static final List<RespCommand> ALL =
      Stream.of(
              StringCommands.ALL,
              SetCommands.ALL,
              ExpiryCommands.ALL,
              NumberCommands.ALL,
              PartCommands.ALL,
              KeyCommands.ALL,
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

  /** Returns the command that some arguments begin with, or null. */
  static @Nullable RespCommand of(RespArguments arguments) {
    RespCommand found = named(arguments.packedName());
    // The first letters of a long name are not in the number.
    return found == null || arguments.is(0, found.name()) ? found : null;
  }

  /** Returns the command of a packed name, or null. */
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

  /** Returns the command of a name in upper case, or null. */
  static @Nullable RespCommand named(String name) {
    return ALL.stream().filter(command -> command.name().equals(name)).findFirst().orElse(null);
  }

  private static int slotOf(long name) {
    return (int) ((name * SPREAD) >>> (Long.SIZE - SLOT_BITS));
  }
}
