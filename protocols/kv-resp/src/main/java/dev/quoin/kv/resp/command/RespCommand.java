package dev.quoin.kv.resp.command;

import dev.quoin.kv.listener.text.Step;
import dev.quoin.kv.resp.codec.RespArguments;

/**
 * A supported command and the metadata that {@code COMMAND} reports for it.
 *
 * @param name the name in upper case, at most 16 letters
 * @param arity the number of arguments including the name; -n means at least n
 * @param kind the Redis command flag: write, readonly or fast
 * @param keys the positions of the key arguments
 * @param group the group under which redis-cli's {@code help} lists the command
 * @param summary a one-line description
 */
record RespCommand(
    String name, int arity, String kind, Keys keys, String group, String summary, Body body) {
  @FunctionalInterface
  interface Body {
    /** Returns the first step. The arguments match the arity and are valid only in this call. */
    Step start(RespArguments arguments, RespSession session);
  }

  /**
   * The positions of a command's key arguments.
   *
   * @param first the index of the first key, or 0 if there are no keys
   * @param last the index of the last key, counted from the end if negative
   * @param step the distance between keys
   */
  record Keys(int first, int last, int step) {
    static final Keys NONE = new Keys(0, 0, 0);
    static final Keys ONE = new Keys(1, 1, 1);
    static final Keys ALL = new Keys(1, -1, 1);
    static final Keys PAIRS = new Keys(1, -1, 2);
  }

  boolean takes(int count) {
    return arity >= 0 ? count == arity : count >= -arity;
  }
}
