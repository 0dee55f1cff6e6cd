package dev.quoin.kv.resp.rewrite;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.netty.text.Step;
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

/** The atomic change of a value by what it was, carried out by {@link Rewrites}. */
public final class Rewrite implements Step.Ask {
  private final Rewrites rewrites;
  private final String keyspace;
  private final Bytes key;
  private final @Nullable Edit edit;
  private final Change change;
  private Step.@Nullable Reply reply;

  public Rewrite(Rewrites rewrites, String keyspace, Bytes key, Change change) {
    this(rewrites, keyspace, key, null, change);
  }

  /**
   * Makes a change that the node can make itself.
   *
   * @param edit how it does; the reply is the number that answers that
   * @param change the same, for nodes that cannot, and to tell in the words of Redis why it fails
   */
  public Rewrite(
      Rewrites rewrites, String keyspace, Bytes key, @Nullable Edit edit, Change change) {
    this.rewrites = rewrites;
    this.keyspace = keyspace;
    this.key = key;
    this.edit = edit;
    this.change = change;
  }

  /** What becomes of a value, or of none. */
  @FunctionalInterface
  public interface Change {
    Decision of(@Nullable Bytes found);
  }

  /**
   * What becomes of a value that was found.
   *
   * @param value the value to write, or null to leave it as it is
   * @param expiry when the value that is written expires
   * @param reply the reply, once that is done
   */
  public record Decision(@Nullable Bytes value, Expiry expiry, Step.Reply reply) {
    public static Decision leave(Step.Reply reply) {
      return new Decision(null, Expiry.KEPT, reply);
    }

    /** The entry is the same with another value, and expires when it did. */
    public static Decision write(Bytes value, Step.Reply reply) {
      return new Decision(value, Expiry.KEPT, reply);
    }

    /** The entry is another one. */
    public static Decision replace(Bytes value, Expiry expiry, Step.Reply reply) {
      return new Decision(value, expiry, reply);
    }
  }

  /** Returns what becomes of what was found. Another decision may follow. */
  Decision decide(@Nullable Bytes found) {
    Decision decision = change.of(found);
    reply = decision.reply();
    return decision;
  }

  /** Returns how the node makes the change itself, or null if it cannot. */
  public @Nullable Edit edit() {
    return edit;
  }

  /** Is told that the node has made it. */
  void made(long number) {
    reply = out -> RespWriter.integer(out, number);
  }

  @Override
  public Request request() {
    return new Request.Get(keyspace, key, ReadOptions.DEFAULT);
  }

  /** It travels with those of other connections, not with other commands of its own. */
  @Override
  public boolean isForNode() {
    return false;
  }

  @Override
  public Step.@Nullable Ask with(Step next) {
    return next instanceof Rewrite rewrite ? new RewriteGroup(this, rewrite) : null;
  }

  @Override
  public void handOn(RequestHandler node, RequestContext context, Responder responder) {
    rewrites.submit(
        new Rewrites.Place(node, responder.identity(), keyspace, key),
        new RewriteRound.Member(this, context, responder));
  }

  @Override
  public @Nullable Step answered(Response response, ByteBuf out) {
    Step.Reply decided = reply;
    if (response instanceof Response.Done && decided != null) {
      decided.writeTo(out);
    } else if (response instanceof Response.Failed failed) {
      RespWriter.error(out, RespErrors.of(failed));
    } else {
      RespWriter.error(out, RespErrors.unexpected(response));
    }
    return null;
  }
}
