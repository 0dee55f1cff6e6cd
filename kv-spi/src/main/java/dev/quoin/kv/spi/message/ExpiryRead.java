package dev.quoin.kv.spi.message;

import dev.quoin.kv.Expiry;
import dev.quoin.kv.spi.internal.Internal;

/**
 * Reads an entry's expiry as a part of a transaction.
 *
 * <p>A transaction can contain only gets and writes, and every transport must be able to carry its
 * parts. The read is therefore an edit whose condition never holds, and whose number is the expiry.
 */
@Internal
public final class ExpiryRead {
  /** Fails with {@code UNSUPPORTED} for an entry whose expiry is that of a lease. */
  public static final Edit EDIT = new Edit.Expire(Expiry.KEPT, Edit.When.IF_LATER);

  /** The number for an absent entry. Any other is as in {@link Response.Lifetime}. */
  public static final long ABSENT = -1;

  private ExpiryRead() {}

  /** Converts the response to {@link #EDIT}. */
  public static Response.Lifetime lifetime(Response.Updated response) {
    return response.number() == ABSENT
        ? Response.Lifetime.NOTHING
        : new Response.Lifetime(true, response.number());
  }
}
