package dev.quoin.kv.resp.command;

import dev.quoin.kv.netty.text.Step;
import dev.quoin.kv.resp.codec.RespArguments;

/**
 * A command that is understood, as {@code COMMAND} tells of it.
 *
 * @param name in upper case, at most 16 letters
 * @param arity how many arguments it takes, with its name; negative: at least so many
 * @param kind what it does, in the words of Redis: write, readonly or fast
 * @param keys where its keys are
 * @param group the group it is shown in by {@code help}
 * @param summary what it does, for people
 * @param body how it begins
 */
record RespCommand(
    String name, int arity, String kind, Keys keys, String group, String summary, Body body) {
  /** The beginning of a command. */
  @FunctionalInterface
  interface Body {
    /**
     * Returns the first step; the arguments are as many as the arity says, and valid until then.
     */
    Step start(RespArguments arguments, RespSession session);
  }

  /**
   * Which arguments are keys.
   *
   * @param first the first, 0 if none is
   * @param last the last, counted from the end if negative
   * @param step from one to the next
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
