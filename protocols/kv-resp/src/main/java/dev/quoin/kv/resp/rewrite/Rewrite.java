package dev.quoin.kv.resp.rewrite;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.internal.call.Chunks;
import dev.quoin.kv.listener.text.Step;
import dev.quoin.kv.resp.codec.CommandException;
import dev.quoin.kv.resp.codec.RespErrors;
import dev.quoin.kv.resp.codec.RespWriter;
import dev.quoin.kv.spi.message.Edit;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.transport.RequestHandler;
import dev.quoin.kv.spi.transport.Responder;
import io.netty.buffer.ByteBuf;
import org.jspecify.annotations.Nullable;

/** An atomic read-modify-write of one value, executed by {@link Rewrites}. */
public final class Rewrite implements Step.Call {
  private final Rewrites rewrites;
  private final String keyspace;
  private final Bytes key;
  private final Edit.@Nullable Increment edit;
  private final Change change;
  private Step.@Nullable Reply reply;

  public Rewrite(Rewrites rewrites, String keyspace, Bytes key, Change change) {
    this(rewrites, keyspace, key, null, change);
  }

  /**
   * Creates a rewrite that the node may be able to apply natively.
   *
   * @param edit the native operation, whose numeric result becomes the reply
   * @param change the equivalent function, used if the node does not support the edit or to produce
   *     Redis's error if the edit fails
   */
  public Rewrite(
      Rewrites rewrites, String keyspace, Bytes key, Edit.@Nullable Increment edit, Change change) {
    this.rewrites = rewrites;
    this.keyspace = keyspace;
    this.key = key;
    this.edit = edit;
    this.change = change;
  }

  /** Computes the outcome of a rewrite from the current value, or null for an absent key. */
  @FunctionalInterface
  public interface Change {
    /** May throw {@link CommandException}, which leaves the value and becomes the reply. */
    Decision of(@Nullable Bytes found);
  }

  /**
   * The outcome of a {@link Change}.
   *
   * @param value the value to write, or null to write nothing
   * @param deletes whether to delete the key; {@code value} is then null
   * @param expiry the expiry of the new value
   * @param reply the reply to send after the write
   */
  public record Decision(@Nullable Bytes value, boolean deletes, Expiry expiry, Step.Reply reply) {
    public static Decision leave(Step.Reply reply) {
      return new Decision(null, false, Expiry.KEPT, reply);
    }

    /** Returns a decision to delete the key. A later rewrite creates it without an expiry. */
    public static Decision delete(Step.Reply reply) {
      return new Decision(null, true, Expiry.NEVER, reply);
    }

    /** Returns a decision to write a new value and keep the expiry. */
    public static Decision write(Bytes value, Step.Reply reply) {
      return new Decision(value, false, Expiry.KEPT, reply);
    }

    /** Returns a decision to replace both the value and the expiry. */
    public static Decision replace(Bytes value, Expiry expiry, Step.Reply reply) {
      return new Decision(value, false, expiry, reply);
    }
  }

  /** Applies the change to the current value. Called again if the write conflicts. */
  public Decision decide(@Nullable Bytes found) {
    Decision decision;
    try {
      decision = change.of(found);
    } catch (CommandException e) {
      decision = Decision.leave(RespErrors.reply(e.error()));
    }
    reply = decision.reply();
    return decision;
  }

  String keyspace() {
    return keyspace;
  }

  Bytes key() {
    return key;
  }

  Chunks.Command command() {
    return new Chunks.Command(key, edit == null ? Chunks.Access.REWRITE : Chunks.Access.WRITE);
  }

  /** Returns the native edit, or null if the change has none. */
  public Edit.@Nullable Increment edit() {
    return edit;
  }

  /** Records the result of the native edit as the reply. */
  void applied(long number) {
    reply = out -> RespWriter.integer(out, number);
  }

  @Override
  public Request request() {
    return new Request.Get(keyspace, key, ReadOptions.DEFAULT);
  }

  /** A rewrite is combined with other rewrites instead of joining a command batch. */
  @Override
  public boolean isDirect() {
    return false;
  }

  @Override
  public Step.@Nullable Call combine(Step next) {
    return next instanceof Rewrite rewrite ? new RewriteBatch(rewrites, this, rewrite) : null;
  }

  @Override
  public void dispatch(RequestHandler node, RequestContext context, Responder responder) {
    rewrites.submit(
        new Rewrites.Target(node, responder.identity(), keyspace, key),
        new RewriteRound.Member(this, context, responder));
  }

  @Override
  public @Nullable Step onResponse(Response response, ByteBuf out) {
    Step.Reply decided = reply;
    if (response instanceof Response.Done && decided != null) {
      decided.writeTo(out);
    } else {
      RespWriter.error(out, RespErrors.of(response));
    }
    return null;
  }
}
